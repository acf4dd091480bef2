package journal

import (
	"bytes"
	"compress/flate"
	"encoding/gob"
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
	"github.com/hrun-dev/hrun/runner/internal/fault"
)

// version is the first byte of a page and of a request.
const version = 1

// page is an entry of the journal. Each list is compressed separately, so that a reader only
// pays for those that it needs.
type page struct {
	Worker string // new for each worker that takes up the queue
	Ending *Ending

	CutsOff bool // the worker is about to kill the scripts that have no result

	FailsAtEnd *fault.Portable // see [Log.FailAtEnd]

	Events   []byte // for the client
	Builds   []byte // likewise
	Shared   []byte // for all workers
	Progress []byte // for the queue's next worker
}

// draft is a page that is still being filled.
type draft struct {
	ending     *Ending
	cutsOff    bool
	failsAtEnd *fault.Portable
	events     []event
	builds     []Build
	shared     []shared
	progress   []Progress

	stored chan struct{} // closed once it is
}

func newDraft() *draft { return &draft{stored: make(chan struct{})} }

func (d *draft) empty() bool { return len(d.events)+len(d.builds)+len(d.shared)+len(d.progress) == 0 }

// encoder turns drafts into pages. It keeps its compressor, which is costly to create.
type encoder struct {
	worker string
	flate  *flate.Writer
}

func (e *encoder) encode(d *draft) ([]byte, error) {
	p := page{Worker: e.worker, Ending: d.ending, CutsOff: d.cutsOff, FailsAtEnd: d.failsAtEnd}
	err := errors.Join(
		compress(e, d.events, &p.Events), compress(e, d.builds, &p.Builds), compress(e, d.shared, &p.Shared), compress(e, d.progress, &p.Progress),
	)
	if err != nil {
		return nil, err
	}
	return marshal(p)
}

func compress[T any](e *encoder, list []T, to *[]byte) error {
	if len(list) == 0 {
		return nil
	}
	var b bytes.Buffer
	if e.flate == nil {
		e.flate, _ = flate.NewWriter(nil, flate.BestSpeed) // the level is valid
	}
	e.flate.Reset(&b)
	err := errors.Join(gob.NewEncoder(e.flate).Encode(list), e.flate.Close())
	*to = b.Bytes()
	return err
}

func expand[T any](data []byte) (list []T, err error) {
	if len(data) == 0 {
		return nil, nil
	}
	if err := gob.NewDecoder(flate.NewReader(bytes.NewReader(data))).Decode(&list); err != nil {
		return nil, fmt.Errorf("reading the run's journal: %w", err)
	}
	return list, nil
}

func marshal[T any](v T) ([]byte, error) {
	b := bytes.NewBuffer([]byte{version})
	err := gob.NewEncoder(b).Encode(v)
	return b.Bytes(), err
}

func unmarshal[T any](data []byte) (v T, err error) {
	if len(data) == 0 || data[0] != version {
		return v, errors.New("the run was written by another version of hrun: use the same version for the client and all workers")
	}
	if err := gob.NewDecoder(bytes.NewReader(data[1:])).Decode(&v); err != nil {
		return v, fmt.Errorf("reading the run's journal: %w", err)
	}
	return v, nil
}

// Request is what a client tells the workers, besides its command line.
type Request struct {
	Check     bool
	Digest    string            // of the play as it is first built
	Secrets   map[string][]byte // that the recipes have used for it
	Consented []string          // the losses that the client has reviewed
	Idle      []string          // those of them that the user has not agreed to, since they had no work

	HostRecord *hostrecord.Run  // nil unless a host keeps a record
	Checkout   gitrepo.Checkout // the client's, for the same records
}

// Marshal returns the request as the data of a [durable.Request].
func (r Request) Marshal() ([]byte, error) { return marshal(r) }

// ParseRequest is the inverse of [Request.Marshal].
func ParseRequest(data []byte) (Request, error) { return unmarshal[Request](data) }
