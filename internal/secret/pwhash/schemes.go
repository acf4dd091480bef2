package pwhash

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"

	"golang.org/x/crypto/blowfish" //lint:ignore SA1019 the bcrypt package does not take a salt

	"github.com/hrun-dev/hrun/internal/secret/pwhash/unixcrypt"
)

func md5Crypt(ctx context.Context, password []byte, o Options) string {
	return "$1$" + o.Salt + "$" + unixcrypt.MD5(password, []byte(o.Salt), o.Rounds, ctx.Err)
}

func sha256Crypt(ctx context.Context, password []byte, o Options) string {
	return "$5$" + shaSettings(o) + unixcrypt.SHA256(password, []byte(o.Salt), o.Rounds, ctx.Err)
}

func sha512Crypt(ctx context.Context, password []byte, o Options) string {
	return "$6$" + shaSettings(o) + unixcrypt.SHA512(password, []byte(o.Salt), o.Rounds, ctx.Err)
}

func shaSettings(o Options) string {
	if o.Rounds == 5000 { // implied
		return o.Salt + "$"
	}
	return fmt.Sprintf("rounds=%d$%s$", o.Rounds, o.Salt)
}

const bcryptSaltSize = 22

func bcrypt(ctx context.Context, password []byte, o Options) string {
	encoding := base64.NewEncoding("./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789").WithPadding(base64.NoPadding)
	salt, _ := encoding.DecodeString(o.Salt) // Hash has checked it
	key := append(password, 0)
	cipher, _ := blowfish.NewSaltedCipher(key, salt) // fails only for an empty key
	for i := int64(0); i < 1<<o.Rounds && ctx.Err() == nil; i++ {
		blowfish.ExpandKey(key, cipher)
		blowfish.ExpandKey(salt, cipher)
	}
	text := []byte("OrpheanBeholderScryDoubt")
	for block := range slices.Chunk(text, blowfish.BlockSize) {
		for range 64 {
			cipher.Encrypt(block, block)
		}
	}
	return fmt.Sprintf("$%s$%02d$%s%s", o.Ident, o.Rounds, encoding.EncodeToString(salt), encoding.EncodeToString(text[:23]))
}
