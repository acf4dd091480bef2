package hostkey

import (
	"bytes"
	"crypto/rand"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"os"
	"sync"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/sshfile"
)

// The markers of known_hosts, see sshd(8).
const (
	certAuthority = "cert-authority"
	revoked       = "revoked"
)

// record is a line of a known_hosts file.
type record struct {
	marker string // certAuthority, revoked, or nothing for a host's own key
	names  names
	key    ssh.PublicKey
	file   string
	line   int
}

// Cache keeps what known_hosts files hold until they change: they may
// be long, and a run asks several times for each host.
type Cache struct {
	mu     sync.Mutex
	parsed map[string]*recordFile // by the name of the file
	fresh  map[[2]string]bool     // files, and the lines that were added to them for new hosts
	salt   []byte                 // for HashKnownHosts
}

// hashed returns a name as HashKnownHosts writes it. The names of one run share a salt:
// otherwise, finding n hosts would take n² hashes.
func (c *Cache) hashed(name string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.salt == nil {
		c.salt = make([]byte, sha1.Size)
		_, _ = rand.Read(c.salt) // it never fails
	}
	return "|1|" + base64.StdEncoding.EncodeToString(c.salt) + "|" + base64.StdEncoding.EncodeToString(hashName(c.salt, name))
}

// markNew notes that a line is about to be added for a new host.
func (c *Cache) markNew(file, line string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fresh == nil {
		c.fresh = map[[2]string]bool{}
	}
	c.fresh[[2]string{file, line}] = true
}

// isNew reports whether the line was added for a new host.
func (c *Cache) isNew(file, line string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.fresh[[2]string{file, line}]
}

// recordFile is a known_hosts file that was read.
type recordFile struct {
	stamp   string
	size    int64
	lines   int
	records []record
	found   map[string]*search // by the name that was looked up
	broken  []int              // lines that revoke a key, but cannot be read
}

// knownHostsLimit is how long a known_hosts file may be, in bytes. It has room
// for some 300,000 hosts.
const knownHostsLimit = 64 << 20

// find returns the records for a name, in the order of the files.
func (c *Cache) find(files []string, name string) ([]record, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []record
	for _, file := range files {
		f, err := c.read(file)
		if err != nil {
			return nil, fmt.Errorf("known hosts: %w", err)
		}
		all = append(all, f.find(name)...)
	}
	return all, nil
}

// Warnings says which keys are not refused although the files revoke them.
func (c *Cache) Warnings(files []string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []string
	for _, file := range files {
		f, err := c.read(file)
		if err != nil {
			continue // find says so
		}
		for _, line := range f.broken {
			all = append(all, fmt.Sprintf("%s:%d revokes a host key, but cannot be read: that key is not refused", file, line))
		}
	}
	return all
}

// read returns what the file holds: nothing if there is no such file. The
// caller holds the lock.
func (c *Cache) read(file string) (*recordFile, error) {
	present, stamp, err := sshfile.Inspect([]string{file})
	if err != nil {
		return nil, err
	}
	if f := c.parsed[file]; f != nil && f.stamp == stamp {
		return f, nil
	}
	f := &recordFile{stamp: stamp, found: map[string]*search{}}
	if len(present) > 0 {
		text, err := sshfile.Read(file, knownHostsLimit)
		if err != nil {
			return nil, err
		}
		f.parse(file, text)
	}
	if c.parsed == nil {
		c.parsed = map[string]*recordFile{}
	}
	c.parsed[file] = f
	return f, nil
}

// added caches a line that was appended to the file, so that first contact with many
// hosts does not reread the file for each one. If anything else changed the file, it is
// reread on demand.
func (c *Cache) added(file, line string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := c.parsed[file]
	info, err := os.Stat(file)
	if f == nil || err != nil || info.Size() != f.size+int64(len(line)) {
		return
	}
	f.parse(file, []byte(line))
	f.stamp = sshfile.Stamp(file, info)
}

// parse adds what the text says. Like ssh(1), it skips lines that it cannot
// read: they belong to other versions, or were cut short.
func (f *recordFile) parse(file string, text []byte) {
	f.size += int64(len(text))
	for line := range bytes.Lines(text) {
		f.lines++
		r, err := parseRecord(line)
		if err != nil {
			if bytes.HasPrefix(bytes.TrimSpace(line), []byte("@"+revoked)) {
				f.broken = append(f.broken, f.lines)
			}
			continue
		}
		r.file, r.line = file, f.lines
		f.records = append(f.records, r)
	}
}

func parseRecord(line []byte) (record, error) {
	marker, hosts, key, _, _, err := ssh.ParseKnownHosts(line)
	if err != nil {
		if r, ok := parseMLDSA(line); ok {
			return r, nil
		}
		return record{}, err
	}
	if marker != "" && marker != certAuthority && marker != revoked {
		return record{}, fmt.Errorf("unknown marker @%s", marker)
	}
	names, err := parseNames(hosts)
	return record{marker: marker, names: names, key: key}, err
}

// find returns the records for a name.
func (f *recordFile) find(name string) []record {
	s := f.found[name]
	if s == nil {
		s = &search{}
		f.found[name] = s
	}
	var salt, hash []byte
	for ; s.next < len(f.records); s.next++ {
		r := &f.records[s.next]
		hashed := r.names.hash != nil
		if hashed && !bytes.Equal(salt, r.names.salt) {
			salt, hash = r.names.salt, hashName(r.names.salt, name)
		}
		if hashed && bytes.Equal(hash, r.names.hash) || !hashed && r.names.match(name) {
			s.records = append(s.records, *r)
		}
	}
	return s.records
}

// search holds the records for one name. It continues if the file grows.
type search struct {
	records []record
	next    int // the first record that it has not seen
}
