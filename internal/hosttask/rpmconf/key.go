package rpmconf

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/pgpkey"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// SigningKey is the task that imports the keys in a file into rpm, or removes them.
type SigningKey = signingKey

type signingKey struct {
	Key            string // a path, a URL or an ID
	Fingerprints   []string
	Absent, Verify bool
	Fetched        string // what the probe has printed of Key
}

const keyFollows = "key:\n"

func (k signingKey) String() string { return "rpm key " + web.Public(k.Key) }

func (k signingKey) Probe() sh.Script {
	script := Imported{}.Probe()
	if k.Fetched != "" {
		return script + " || exit\nprintf %s " + sh.Word(keyFollows+k.Fetched)
	}
	if installer.KeyID(k.Key) == "" {
		script += " || exit\nprintf %s " + sh.Word(keyFollows) + "\n" + installer.Content(k.Key, k.Verify)
	}
	return script
}

func (k signingKey) Sample() (before, after string) {
	const shortest = keyFollows + "mAEE\n"
	keys, _ := installer.KeysOf("", strings.TrimPrefix(shortest, keyFollows))
	before, after = Imported{Key: keys[0].Armor(), Absent: k.Absent}.Sample()
	if id := installer.KeyID(k.Key); id != "" && !k.Absent {
		return before, id + " 1\n"
	}
	return before + shortest, after + shortest
}

func (k signingKey) Plan(got string) (c tasks.Change, err error) {
	imported, content, _ := strings.Cut(got, keyFollows)
	if id := installer.KeyID(k.Key); id != "" {
		return k.byID(id, imported)
	}
	keys, err := installer.KeysOf(k.Key, content)
	if err != nil {
		return c, err
	}
	if k.Fingerprints != nil && !k.Absent && !slices.ContainsFunc(keys, func(key pgpkey.Key) bool { return slices.ContainsFunc(k.Fingerprints, key.Has) }) {
		return c, fmt.Errorf("the key's fingerprint %s does not match %s", keys[0].Fingerprints[0], strings.Join(k.Fingerprints, " or "))
	}
	for _, key := range keys {
		one, err := Imported{Key: key.Armor(), Absent: k.Absent}.Plan(imported)
		if err != nil {
			return tasks.Change{}, err
		}
		c.Steps = append(c.Steps, one.Steps...)
	}
	return c, nil
}

// byID can only remove a key, or find that it is there.
func (k signingKey) byID(id, imported string) (c tasks.Change, err error) {
	for line := range strings.Lines(imported) {
		f := strings.Fields(line)
		if len(f) != 2 || !strings.HasSuffix(id, strings.ToUpper(f[0])) && !strings.HasSuffix(strings.ToUpper(f[0]), id) {
			continue
		}
		if k.Absent {
			c.Add(tasks.Step{Op: tasks.Remove, Field: "key", Was: "trusted", Want: "not trusted", Do: sh.Cmd("rpm", "--erase", "--allmatches", "gpg-pubkey-"+f[0])})
		}
		return c, nil
	}
	if k.Absent {
		return c, nil
	}
	return c, fmt.Errorf("rpm does not have the key %s: give a file or a URL to import it", id)
}

func (k signingKey) Outbound() bool { return k.Fetched == "" && installer.IsRemote(k.Key) }

func (k signingKey) Having(got string) tasks.Task {
	_, k.Fetched, _ = strings.Cut(got, keyFollows)
	return k
}

// trusted is a key in rpm's database, by its short ID.
const trusted effect.Kind = "rpm key"

func (k signingKey) Effects(got string) effect.Effects {
	ids := []string{installer.KeyID(k.Key)}
	var source []effect.Resource
	if ids[0] == "" {
		_, content, _ := strings.Cut(got, keyFollows)
		keys, _ := installer.KeysOf(k.Key, content)
		source, ids = installer.Files(k.Key), nil
		for _, key := range keys {
			ids = append(ids, key.Fingerprints[0])
		}
	}
	var own []effect.Resource
	for _, id := range ids {
		own = append(own, trusted.Of(id[len(id)-8:])...)
	}
	return effect.Effects{Reads: slices.Concat(own, source), Alters: slices.Concat(own, effect.PackageLists.All())}
}
