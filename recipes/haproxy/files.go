package haproxy

import (
	"crypto/tls"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Certificate is a TLS certificate with its private key. Both are installed as one
// file, so an interrupted renewal cannot leave a mismatched pair.
type Certificate struct {
	Chain sh.Secret // the certificate followed by its intermediates, in PEM format; required
	Key   sh.Secret // the unencrypted private key, in PEM format; default: the key in chain
}

func (c Certificate) pem() string {
	return strings.TrimSpace(strings.TrimSpace(c.Chain.Reveal())+"\n"+c.Key.Reveal()) + "\n"
}

const (
	certificateDir = "/etc/haproxy/certificates"
	fileDir        = "/etc/haproxy/files"
)

func certificatePath(name string) string {
	if path.IsAbs(name) {
		return name
	}
	return path.Join(certificateDir, name+".pem")
}

func filePath(name string) string {
	if path.IsAbs(name) {
		return name
	}
	return path.Join(fileDir, name)
}

// installFiles adds the files that the configuration refers to. haproxy reads them
// as root. Certificates get no backup, because "crt DIRECTORY" would load that too.
func (p Proxy) installFiles(h *recipes.Host, reload *recipes.Handler) {
	for _, name := range slices.Sorted(maps.Keys(p.Certificates)) {
		at := certificatePath(name)
		h.Do(file.Directory{Path: certificateDir, Mode: 0o700})
		h.DoThen(file.Secret{Path: at, Body: sh.NewSecret(p.Certificates[name].pem()), Owner: "root:root", Verify: verifyPart(configPath, at)}, reload)
	}
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		at := filePath(name)
		h.Do(file.Directory{Path: fileDir, Mode: 0o700})
		h.DoThen(file.Content{Path: at, Body: p.Files[name], Owner: "root:root", Verify: verifyPart(configPath, at), Backup: p.Backup}, reload)
	}
}

var fileName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)

var statusCode = lazyregexp.New(`^[2-5][0-9][0-9]$`)

func (p Proxy) checkFiles(fault reporter) {
	for _, code := range slices.Sorted(maps.Keys(p.ErrorFiles)) {
		if !statusCode().MatchString(code) {
			fault("error_files: %q is not an HTTP status code", code)
		}
		fault.in("error_files").reference("files", p.ErrorFiles[code], slices.Sorted(maps.Keys(p.Files)))
	}
	certificates := slices.Sorted(maps.Keys(p.Certificates))
	for _, name := range slices.Concat(certificates, slices.Sorted(maps.Keys(p.Files))) {
		if !fileName().MatchString(name) {
			fault("%q cannot name a file or a certificate: use letters, digits, '_', '-' and '.'", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		if strings.Contains(p.Files[name], "PRIVATE KEY-----") {
			fault("file %s holds a private key, which diffs would show: move it to certificates", name)
		}
	}
	for _, name := range certificates {
		pem := p.Certificates[name].pem()
		if !strings.Contains(pem, "-----BEGIN") {
			fault("certificate %s is not in PEM format; to read a file, write chain: {file: PATH}", name)
		} else if _, err := tls.X509KeyPair([]byte(pem), []byte(pem)); err != nil {
			fault("certificate %s: %w", name, err)
		}
	}
}

// checkCA checks an optional reference to a CA file.
func (p Proxy) checkCA(ca string, usesTLS bool, fault reporter) {
	if ca == "" {
		return
	}
	if !usesTLS {
		fault("a CA has no effect without TLS")
	}
	fault.reference("files", ca, slices.Sorted(maps.Keys(p.Files)))
}
