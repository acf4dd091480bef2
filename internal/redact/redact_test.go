package redact

import (
	"slices"
	"testing"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"user = app\npassword = two words\r\n":               "user = app\npassword = (secret)\r\n",
		"  - db_password: hunter2 # old":                     "  - db_password: (secret) # old",
		"    auth_pass hunter2":                              "    auth_pass (secret)",
		"password: correct horse battery # old":              "password: (secret) # old",
		"  passwd: two words":                                "  passwd: (secret)",
		"- token: |-\n    a\n\n    b\n  user: app\n":         "- token: |-\n    (secret)\n\n    (secret)\n  user: app\n",
		"<user>app</user><password>a b</password>":           "<user>app</user><password>(secret)</password>",
		`<s:Token id="1"><![CDATA[a<b]]></s:Token>`:          `<s:Token id="1">(secret)</s:Token>`,
		"password = 1234":                                    "password = (secret)",
		"db_password_prod=abc SECRET_KEY_BASE=def":           "db_password_prod=(secret) SECRET_KEY_BASE=(secret)",
		"policy_token: abc":                                  "policy_token: (secret)",
		"requirepass hunter2":                                "requirepass (secret)",
		`{"user": "app", "api-key": "a \" b", "port": 1}`:    `{"user": "app", "api-key": (secret), "port": 1}`,
		"{user: app, token: abc}":                            "{user: app, token: (secret)}",
		"define('DB_PASSWORD', 'hunter2');":                  "define('DB_PASSWORD', (secret));",
		"export MYSQL_PWD='a b' USER=app":                    "export MYSQL_PWD=(secret) USER=app",
		"name=app password=hunter2 state=present":            "name=app password=(secret) state=present",
		`Environment="TOKEN=abc"`:                            `Environment="TOKEN=(secret)"`,
		"get https://host/x?a=1&token=abc":                   "get https://host/x?a=1&token=(secret)",
		"login --token abc --user app":                       "login --token (secret) --user app",
		"url: postgres://app:p@ss@db/app":                    "url: postgres://app:(secret)@db/app",
		"curl -H 'Authorization: Bearer abc' x":              "curl -H 'Authorization: Bearer (secret)' x",
		"root:$6$salt$0123456789abcdefgh:19000:0:::":         "root:(secret):19000:0:::",
		"-----BEGIN EC PRIVATE KEY-----\nAA\n-----END X\nok": "-----BEGIN EC PRIVATE KEY-----\n(secret)\n-----END X\nok",
		"(item=-----BEGIN PRIVATE KEY----- | AA…)":           "(item=-----BEGIN PRIVATE KEY-----(secret)",
		"-----BEGIN PGP PRIVATE KEY BLOCK----- | AA…":        "-----BEGIN PGP PRIVATE KEY BLOCK-----(secret)",
		`{"k": "-----BEGIN PRIVATE KEY-----\nAA\n-----END `:  `{"k": "(secret)`,
	} {
		if got := Text(text); got != want || Text(got) != want {
			t.Errorf("%q: got %q and then %q, want %q", text, got, Text(got), want)
		}
	}
	for _, text := range []string{
		"PasswordAuthentication no", "password_file = /etc/app/key", "file /etc/passwd: permission denied", "sudo: a password is required",
		"passwd: Authentication token manipulation error", "password = (another secret)", "password=", "https://example.com:8443/a@b",
		"chpasswd: line 1: missing new password", "script: |\n  echo key\n", "<password></password>",
		"-----BEGIN CERTIFICATE-----\nAAAA\n", "password_encryption = scram-sha-256", "password_max_days = 90", "--token-ttl 60",
		"token: 3000", "max_tokens=4096", "  secretName: web-tls", "passwordMinLength: 12", "token_endpoint = https://id/token", "passwd: files",
	} {
		if got := Text(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestSidesStillDiffer(t *testing.T) {
	was, want := Sides("token = same\npassword = old\n", "token = same\npassword = new\n")
	if was != "token = (secret)\npassword = (another secret)\n" || want != "token = (secret)\npassword = (secret)\n" {
		t.Errorf("got %q and %q", was, want)
	}
}

func TestArgs(t *testing.T) {
	got := Args([]string{"--ask-pass", "site.yml", "--vault-password-file", "f", "--", "login", "--password", "a b", "--token=c d"})
	want := []string{"--ask-pass", "site.yml", "--vault-password-file", "f", "--", "login", "--password", "(secret)", "--token=(secret)"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestNamesStay(t *testing.T) {
	for _, name := range []string{"Password policy", "Secrets: create the directory", "secrets : copy", "setting token_ttl=60", "passwd content"} {
		if Name(name) != name || Title(name) != name || Message(name) != name {
			t.Errorf("%q became %q, %q and %q", name, Name(name), Title(name), Message(name))
		}
	}
	for title, want := range map[string]string{
		"Set password=required, token: none":    "Set password=required, token: none",
		"Password policy (item=password = a)":   "Password policy (item=password = (secret))",
		"user (item={'password': 'a', 'b': 1})": "user (item={'password': (secret), 'b': 1})",
		"Clone https://app:abc@git/x":           "Clone https://app:(secret)@git/x",
	} {
		if got := Title(title); got != want || Title(got) != want {
			t.Errorf("%q: got %q and then %q", title, got, Title(got))
		}
	}
}

func TestMessage(t *testing.T) {
	for text, want := range map[string]string{
		"site.yml:1: script exited with status 1: password: two words": "site.yml:1: script exited with status 1: password: (secret)",
		"script exited with status 1: requirepass abc":                 "script exited with status 1: requirepass (secret)",
		"site.yml:1: password: abc\ntoken abc":                         "site.yml:1: password: (secret)\ntoken (secret)",
		"line in /etc/app: password = two words":                       "line in /etc/app: password = (secret)",
		"web: secrets: Password policy: no such file":                  "web: secrets: Password policy: no such file",
	} {
		if got := Message(text); got != want {
			t.Errorf("%q: got %q", text, got)
		}
	}
}
