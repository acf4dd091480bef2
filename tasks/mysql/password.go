package mysql

import (
	"cmp"
	"crypto/sha1"
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/internal/secret/pwhash/unixcrypt"
)

// The plugins whose hashes can be verified.
const (
	native      = "mysql_native_password"
	cachingSHA2 = "caching_sha2_password"
)

const saltSize = 20

// identified returns the clause that sets the authentication of an account that has the
// present plugin. MySQL's own hashes need a random salt, so it gets the password itself,
// which it keeps out of its logs.
func (u User) identified(s server, present string) string {
	plugin := u.Plugin
	if plugin == "" && (present == native || present == cachingSHA2) {
		plugin = present
	}
	switch {
	case !u.Hash.IsZero():
		hash := literal(u.Hash.Reveal())
		if !s.mariaDB && u.Plugin == cachingSHA2 {
			hash = fmt.Sprintf("0x%X", u.Hash.Reveal()) // its salt may be any bytes
		}
		return " IDENTIFIED WITH " + cmp.Or(u.Plugin, native) + " AS " + hash
	case u.Password.IsZero() && u.Plugin == "":
		return ""
	case u.Password.IsZero():
		return " IDENTIFIED WITH " + u.Plugin
	case plugin == native, plugin == "" && (s.mariaDB || s.major < 8):
		return " IDENTIFIED WITH " + native + " AS " + literal(nativeHash(u.Password.Reveal()))
	case s.mariaDB:
		return " IDENTIFIED WITH " + plugin + " AS PASSWORD(" + literal(u.Password.Reveal()) + ")"
	case plugin == "" && present == "":
		return " IDENTIFIED BY " + literal(u.Password.Reveal())
	}
	return " IDENTIFIED WITH " + cmp.Or(plugin, cachingSHA2) + " BY " + literal(u.Password.Reveal())
}

// matches reports whether an account has the password or the hash, if there is one.
func (u User) matches(plugin, stored string) bool {
	password := u.Password.Reveal()
	switch {
	case !u.Hash.IsZero():
		return stored == u.Hash.Reveal()
	case password == "":
		return true
	case plugin == native:
		return stored == nativeHash(password)
	case plugin == cachingSHA2 && len(stored) > len("$A$005$")+saltSize:
		thousands, err := strconv.ParseUint(stored[3:6], 16, 12)
		return err == nil && stored == sha2Hash(password, stored[7:7+saltSize], int(thousands))
	}
	return false
}

func nativeHash(password string) string {
	once := sha1.Sum([]byte(password))
	return fmt.Sprintf("*%X", sha1.Sum(once[:]))
}

func sha2Hash(password, salt string, thousands int) string {
	return fmt.Sprintf("$A$%03X$%s%s", thousands, salt, unixcrypt.SHA256([]byte(password), []byte(salt), 1000*thousands, nil))
}
