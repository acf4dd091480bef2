package pwhash

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
)

// The hashes are those of libxcrypt.
func TestHash(t *testing.T) {
	long := strings.Repeat("é", 50)
	for _, c := range []struct {
		password string
		options  Options
		want     string
	}{
		{"", Options{Scheme: "sha512", Salt: "salt", Rounds: 5000}, "$6$salt$r6qPcj2UeIkfklWHvleGJk8OKTInFYR/fxyuwcC656IWiZBpIFZ9.hMRG2ZQnnyMFrKOe461f9iT9Ljn0wJ5l."},
		{"", Options{Scheme: "sha256_crypt", Salt: "0123456789abcdef", Rounds: 1000}, "$5$rounds=1000$0123456789abcdef$xa0HvuaJLNMllIstBuhtBKeAOwj/tbHHFvO6oD8ygT1"},
		{"", Options{Scheme: "md5", Salt: "a./Z"}, "$1$a./Z$GbZa.KNEFkbFh8NjQkDG00"},
		{"", Options{Scheme: "bcrypt", Salt: "123456789012345678901u", Rounds: 4, Ident: "2y"}, "$2y$04$123456789012345678901uVTVpbHniVAv2CmG4UV2sJqSWa2e9QRu"},
		{"secret", Options{Scheme: "sha512", Salt: "salt", Rounds: 5000}, "$6$salt$egUxKNxDs8kPfh8iPMNcosMhb2eWah6d3R44JDm5Rj/j/XWR5E33QPd0YmHXoDHOIDR6kL5D3JcQcz0O8FHE00"},
		{"secret", Options{Scheme: "sha256_crypt", Salt: "0123456789abcdef", Rounds: 1000}, "$5$rounds=1000$0123456789abcdef$oUHx2xFtuyubiiCcMGG7UUd1yBfHmGWG5hHZIbG9Fn8"},
		{"secret", Options{Scheme: "md5", Salt: "a./Z"}, "$1$a./Z$sNb4hn36DTGHdTwZjahCh1"},
		{"secret", Options{Scheme: "bcrypt", Salt: "123456789012345678901u", Rounds: 4, Ident: "2y"}, "$2y$04$123456789012345678901u//h8y7tq3SNKU3W0iQ9NrkyT8n5fXPS"},
		{long, Options{Scheme: "sha512", Salt: "salt", Rounds: 5000}, "$6$salt$ItUYNYrVO69UB70mQOXdlZdNqE5XUcM9V1lcIzB/CpwAJpvmSM06u4he.YQH4PAw7JGKDEJn0i/lwkCqqivj40"},
		{long, Options{Scheme: "sha256_crypt", Salt: "0123456789abcdef", Rounds: 1000}, "$5$rounds=1000$0123456789abcdef$/fWf9CJe36VThV7g1VJJ9LrSrmGLfpOJnhVrj8guyF3"},
		{long, Options{Scheme: "md5", Salt: "a./Z"}, "$1$a./Z$NIrNCOB8/KW8mcJLPb9Lc1"},
		{long, Options{Scheme: "bcrypt", Salt: "123456789012345678901u", Rounds: 4, Ident: "2y"}, "$2y$04$123456789012345678901uzOLxWUCLOG/AtHZhJYMY33cJ0RwDTIO"},
	} {
		if got, err := Hash(t.Context(), c.password, c.options); got != c.want {
			t.Errorf("%q, %+v: %s, %v; want %s", c.password, c.options, got, err, c.want)
		}
	}
}

func TestRandomSalt(t *testing.T) {
	a, _ := Hash(t.Context(), "x", Options{Scheme: "sha512", Rounds: 5000, SaltSize: 12})
	b, _ := Hash(t.Context(), "x", Options{Scheme: "sha512", Rounds: 5000, SaltSize: 12})
	if a == b || !regexp.MustCompile(`^\$6\$[^$]{12}\$`).MatchString(a) {
		t.Error(a, b)
	}
}

func TestInvalidOptions(t *testing.T) {
	for _, o := range []Options{
		{Scheme: "des"}, {Scheme: "md5", Salt: "a$b"}, {Scheme: "md5", Salt: "123456789"}, {Scheme: "sha256", Rounds: 999},
		{Scheme: "bcrypt", Salt: "short"}, {Scheme: "bcrypt", Ident: "3"},
	} {
		if got, err := Hash(t.Context(), "x", o); err == nil {
			t.Errorf("%+v: %s", o, got)
		}
	}
}

func TestInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, o := range []Options{{Scheme: "sha512", Rounds: 999_999_999}, {Scheme: "bcrypt", Rounds: 31}} {
		if got, err := Hash(ctx, "x", o); got != "" || !errors.Is(err, context.Canceled) {
			t.Errorf("%+v: %s, %v", o, got, err)
		}
	}
}
