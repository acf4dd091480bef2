package wire

import (
	"bufio"
	"bytes"
	"errors"
	"strings"
)

// part is a mark and what was printed between it and the mark before.
type part struct {
	mark string
	body []byte
	cut  bool // the body was longer than maxBody; it is only the beginning
	last bool // no mark has followed it
}

// maxBody bounds what one script may print on one output, in bytes.
const maxBody = 16 << 20

// maxStray is how many bytes of output from outside any script are kept. The tail is
// kept, because it holds the shell's fatal error.
const maxStray = 16 << 10

// maxChunk is the length in bytes beyond which a line is passed on in parts.
const maxChunk = 64 << 10

// frames reads marked output. A mark is a line that holds the nonce and a
// text; the newline before it belongs to the mark, so that a body that does
// not end in one is told from a body that does.
type frames struct {
	in   *bufio.Reader
	mark []byte                          // nonce and space
	line func(after string, line []byte) // called with each line of a body, and the mark before it; may be nil

	moved func() // called as the answers to questions grow; may be nil
}

// run sends parts until the input ends, then closes the channel. The last part is the
// output after the last mark. The shell's Wait reports why the input ended.
func (f *frames) run(parts chan<- part) {
	defer close(parts)
	var p part
	after := ""
	atLineStart := true
	for {
		chunk, err := f.next()
		if atLineStart && bytes.HasPrefix(chunk, f.mark) && err == nil {
			after = string(bytes.TrimSuffix(chunk[len(f.mark):], []byte("\n")))
			p.mark = after
			p.body = bytes.TrimSuffix(p.body, []byte("\n"))
			parts <- p
			p = part{}
			continue
		}
		if strings.HasPrefix(after, "start ") {
			before := len(p.body) / piece
			p.add(chunk)
			if after == "start questions" && len(p.body)/piece > before && f.moved != nil {
				f.moved()
			}
		} else {
			p.body = lastOf(append(p.body, chunk...))
		}
		atLineStart = err == nil
		if f.line != nil && len(bytes.TrimSpace(chunk)) > 0 {
			f.line(after, chunk)
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			p.last = true
			parts <- p
			return
		}
	}
}

// next returns a line, or its next [maxChunk] bytes and [bufio.ErrBufferFull]. Only long lines
// take that much memory, because a run keeps the outputs of all its hosts open.
func (f *frames) next() ([]byte, error) {
	var long []byte
	for {
		chunk, err := f.in.ReadSlice('\n')
		full := errors.Is(err, bufio.ErrBufferFull)
		if long == nil && !full {
			return chunk, err
		}
		long = append(long, chunk...)
		if !full || len(long) >= maxChunk {
			return long, err
		}
	}
}

// add leaves no hole: after the first chunk that has no room, none has.
func (p *part) add(chunk []byte) {
	p.cut = p.cut || len(p.body)+len(chunk) > maxBody
	if !p.cut {
		p.body = append(p.body, chunk...)
	}
}

// lastOf drops the beginning of stray output, once it is worth it.
func lastOf(body []byte) []byte {
	if len(body) <= 2*maxStray {
		return body
	}
	return append(body[:0], body[len(body)-maxStray:]...)
}
