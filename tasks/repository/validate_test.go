package repository

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func wanted(t *testing.T) map[string]tasks.Task {
	t.Helper()
	return map[string]tasks.Task{
		"rpm": RPM{
			Name: "toys", Title: "Toys", URL: "https://rpm.example.org/$basearch", Disabled: true, Unsigned: true,
			Fields: map[string]string{"priority": "10", "autorefresh": "1"}, Zypper: true,
		},
		"key":      RPMKey{Key: fixture(t, "toys.asc")},
		"no key":   RPMKey{Key: fixture(t, "toys.asc"), Absent: true},
		"apk":      APK{URL: "https://apk.example.org/main"},
		"tagged":   APK{URL: "https://apk.example.org/main", Tag: "edge"},
		"disabled": APK{URL: "https://apk.example.org/main", Disabled: true},
		"no apk":   APK{URL: "https://apk.example.org/main", Absent: true},
		"module":   Module{Name: "postgresql", Stream: "16"},
		"apk key":  APKKey{Name: "toys.rsa.pub", Key: fixture(t, "toys.rsa.pub")},
	}
}

func TestPlans(t *testing.T) { taskstest.Plans(t, wanted(t)) }

func TestValidate(t *testing.T) {
	const url = "https://rpm.example.org"
	fields := func(name, value string) RPM {
		return RPM{Name: "toys", URL: url, Fields: map[string]string{name: value}}
	}
	key, pem := fixture(t, "toys.asc"), fixture(t, "toys.rsa.pub")
	half := key[:len(key)/2]
	half = half[:strings.LastIndex(half, "\n")+1] + "-----END PGP PUBLIC KEY BLOCK-----"
	for want, task := range map[string]interface{ Validate() error }{
		`"../x" is not a valid repository name`:              RPM{Name: "../x", URL: url},
		`"main" is not a valid repository name`:              RPM{Name: "main", URL: url},
		"needs a URL, or mirrorlist":                         RPM{Name: "toys"},
		`"https://a https://b" is not a single URL`:          RPM{Name: "toys", URL: "https://a https://b"},
		`"rpm.example.org" is not a single URL`:              APK{URL: "rpm.example.org"},
		`Title "a\nb" must be a single line`:                 RPM{Name: "toys", URL: url, Title: "a\nb"},
		`field "enabled" of repository`:                      fields("enabled", "1"),
		`field "priority" of repository`:                     fields("priority", "1\n[x]"),
		`the field "password" of`:                            fields("password", "secret"),
		`the field "mirrorlist" of`:                          fields("mirrorlist", "https://me:secret@rpm.example.org/"),
		"an absent repository can only have Name and Zypper": RPM{Name: "toys", URL: url, Absent: true},
		"an absent repository can only have a URL":           APK{URL: url, Tag: "edge", Absent: true},
		`"a b" is not a tag`:                                 APK{URL: url, Tag: "a b"},
		"must be a single complete":                          RPMKey{Key: key[:len(key)-20]},
		"Key is truncated or damaged":                        RPMKey{Key: half},
		"the Key is empty":                                   RPMKey{Key: "-----BEGIN PGP PUBLIC KEY BLOCK-----" + "\n\n\n" + "-----END PGP PUBLIC KEY BLOCK-----"},
		"Key is a private key":                               RPMKey{Key: strings.ReplaceAll(key, "PUBLIC", "PRIVATE")},
		`"toys" is not a valid apk key name`:                 APKKey{Name: "toys", Key: pem},
		`"a b" is not a valid module name`:                   Module{Name: "a b"},
		`"1:2" is not a valid stream name`:                   Module{Name: "toys", Stream: "1:2"},
		"a disabled module cannot have a Stream":             Module{Name: "toys", Stream: "1", Disabled: true},
		"an absent key can only have a Name":                 APKKey{Name: "toys.rsa.pub", Key: pem, Absent: true},
		"Key must be a single PEM public key":                APKKey{Name: "toys.rsa.pub", Key: pem + pem},
		"the Key is a PRIVATE KEY":                           APKKey{Name: "toys.rsa.pub", Key: strings.ReplaceAll(pem, "PUBLIC", "PRIVATE")},
	} {
		if err := task.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate of %.80v is %v, want %q", task, err, want)
		}
	}
	for name, task := range wanted(t) {
		if err := task.(interface{ Validate() error }).Validate(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The fingerprint is the one that gpg shows.
func TestFingerprint(t *testing.T) {
	if got, err := rpmconf.Fingerprint(fixture(t, "toys.asc")); err != nil || got != "02e7b004e88fadce8d886399807a64bdcaade579" {
		t.Error(got, err)
	}
}
