// Package aptkey has the task that edits the keyrings that apt trusts. It needs neither gpg nor apt-key.
package aptkey

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/pgpkey"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Long returns the long ID in a fingerprint.
func Long(id string) string { return id[max(len(id)-16, 0):] }

// IDs returns the long IDs of the keys in the output of the probe.
func IDs(got string) []string {
	ids := []string{}
	for _, ring := range parseKeyrings(got) {
		for _, key := range ring.keys {
			for _, fingerprint := range key.Fingerprints {
				ids = append(ids, Long(fingerprint))
			}
		}
	}
	return ids
}

// Trusted is the task that adds a key to those that apt trusts, or removes it.
type Trusted = trustedKey

type trustedKey struct {
	ID             string // empty means that of the first key in Data or Source
	Data, Source   string
	Keyring        string // empty means all of apt's
	Absent, Verify bool
	Lookup         bool   // only print the keyrings
	Fetched        string // what the probe has printed of Source
}

const MainKeyring = "/etc/apt/trusted.gpg"

// retired starts the probe's output if apt-key is gone. Such an apt may not read [MainKeyring].
const retired = "no apt-key\n"

// target returns the keyring that gets a key.
func (k trustedKey) target(got, id string) string {
	if k.Keyring == "" && strings.HasPrefix(got, retired) {
		return MainKeyring + ".d/" + Long(id) + ".gpg"
	}
	return cmp.Or(k.Keyring, MainKeyring)
}

// keyrings returns those in the probe's output in which a key counts, or from which it is to be removed.
func (k trustedKey) keyrings(got string) []keyring {
	return slices.DeleteFunc(parseKeyrings(got), func(r keyring) bool {
		return r.path == MainKeyring && !k.Absent && strings.HasPrefix(got, retired)
	})
}

func (k trustedKey) String() string {
	return strings.TrimSpace("apt key " + cmp.Or(k.ID, web.Public(k.Source)))
}

// sourceFollows separates the keyrings from the source in the probe's output.
const sourceFollows = "source:\n"

// Probe prints "keyring PATH" and the content in base64 for each keyring, and then the source.
func (k trustedKey) Probe() sh.Script {
	files := sh.Script(MainKeyring + " " + MainKeyring + ".d/*.gpg " + MainKeyring + ".d/*.asc")
	if k.Keyring != "" {
		files = sh.Word(k.Keyring)
	}
	script := "command -v apt-key >/dev/null || printf " + sh.Word(retired) + "\nfor file in " + files + `; do
	[ ! -f "$file" ] || { echo "keyring $file" && base64 <"$file"; } || exit
done`
	if k.Fetched != "" {
		return script + "\nprintf %s " + sh.Word(sourceFollows+k.Fetched)
	}
	if k.Source != "" {
		script += "\nprintf %s " + sh.Word(sourceFollows) + "\n" + installer.Content(k.Source, k.Verify)
	}
	return script
}

func (k trustedKey) Sample() (before, after string) {
	key := Sample
	if k.Data != "" {
		key = base64.StdEncoding.EncodeToString([]byte(k.Data)) + "\n"
	}
	if k.Source != "" {
		before = sourceFollows + key
	}
	if k.Absent {
		return before, before
	}
	return before, "keyring " + MainKeyring + "\n" + key + before
}

type keyring struct {
	path string
	keys []pgpkey.Key
	err  error // apt cannot read it either
}

func parseKeyrings(got string) (rings []keyring) {
	got, _, _ = strings.Cut(got, sourceFollows)
	for _, part := range strings.Split(got, "keyring /")[1:] {
		name, text, _ := strings.Cut(part, "\n")
		content, _ := base64.StdEncoding.DecodeString(text)
		keys, err := pgpkey.Parse(content)
		rings = append(rings, keyring{"/" + name, keys, err})
	}
	return rings
}

func holds(rings []keyring, id string) bool {
	return slices.ContainsFunc(rings, func(r keyring) bool {
		return slices.ContainsFunc(r.keys, func(k pgpkey.Key) bool { return k.Has(id) })
	})
}

// Wanted returns the ID, and the keys that are given.
func (k trustedKey) Wanted(got string) (id string, keys []pgpkey.Key, err error) {
	switch _, content, _ := strings.Cut(got, sourceFollows); {
	case k.Source != "":
		keys, err = installer.KeysOf(k.Source, content)
	case k.Data != "":
		keys, err = installer.Keys("data", []byte(k.Data))
	}
	if err != nil || k.ID != "" {
		return k.ID, keys, err
	}
	return keys[0].Fingerprints[0], keys, nil
}

func (k trustedKey) Plan(got string) (c tasks.Change, err error) {
	rings := k.keyrings(got)
	id, keys, err := k.Wanted(got)
	switch {
	case err != nil:
		return c, err
	case k.Keyring == MainKeyring && !k.Absent && strings.HasPrefix(got, retired):
		return c, fmt.Errorf("this version of apt does not read %s; leave keyring out, or name a file in %[1]s.d", MainKeyring)
	case k.Lookup || holds(rings, id) != k.Absent:
		return c, nil
	case k.Absent:
		for _, ring := range rings {
			if left := slices.DeleteFunc(slices.Clone(ring.keys), func(key pgpkey.Key) bool { return key.Has(id) }); len(left) < len(ring.keys) {
				write := writeKeyring(ring.path, left, "")
				c.Add(tasks.Step{Op: tasks.Remove, Field: "key", Was: Long(id) + " in " + ring.path, Want: "absent", Do: write})
			}
		}
		return c, nil
	case keys == nil:
		return c, fmt.Errorf("apt does not trust the key %s: give data, file, url or keyserver to add it", id)
	case !holds([]keyring{{keys: keys}}, id):
		return c, fmt.Errorf("%s does not have the key %s", cmp.Or(web.Public(k.Source), "data"), id)
	}
	target, mode := keyring{path: k.target(got, id)}, fileattr.Mode("0644") // whatever the umask is: apt does not verify as root
	if i := slices.IndexFunc(rings, func(r keyring) bool { return r.path == target.path }); i >= 0 {
		target, mode = rings[i], ""
	}
	if target.err != nil {
		return c, fmt.Errorf("cannot add to %s: %w", target.path, target.err)
	}
	for _, key := range keys {
		if strings.Contains(k.Source, "/pks/lookup") && !key.Has(id) { // anyone can upload to a key server
			continue
		}
		target.keys = append(slices.DeleteFunc(target.keys, func(old pgpkey.Key) bool { return old.Has(key.Fingerprints[0]) }), key)
	}
	c.Add(tasks.Step{
		Op: tasks.Create, Field: "key", Was: "absent", Want: Long(id) + " in " + target.path,
		Do: writeKeyring(target.path, target.keys, mode),
	})
	return c, nil
}

// writeKeyring uses the format that apt expects from the name.
func writeKeyring(path string, keys []pgpkey.Key, mode fileattr.Mode) sh.Script {
	var content []byte
	for _, key := range keys {
		content = append(content, key.Packets...)
	}
	if strings.HasSuffix(path, ".asc") && content != nil {
		content = []byte(pgpkey.Key{Packets: content}.Armor())
	}
	return aptget.Write(path, content, mode.ForChmod())
}

func (k trustedKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Source) }

func (k trustedKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, sourceFollows)
	return k
}

// Sample is the shortest packet that has a fingerprint, in base64.
const Sample = "mAEE\n"

// Holds reports whether the keyrings in the probe's output have the key with the ID.
func (k trustedKey) Holds(got string) bool { return holds(k.keyrings(got), k.ID) }
