package transfer

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Expect sets the checksum from ALGORITHM:DIGEST or ALGORITHM:URL. It returns the URL, for List.
func (d *download) Expect(checksum string) (list string, err error) {
	checksum = strings.TrimSpace(checksum)
	algorithm, sum, ok := strings.Cut(checksum, ":")
	d.Algorithm = strings.ToLower(algorithm)
	switch {
	case checksum == "":
	case !ok:
		return "", errors.New("write checksum as ALGORITHM:DIGEST or ALGORITHM:URL")
	case !slices.Contains(strings.Fields("md5 sha1 sha224 sha256 sha384 sha512 sha3_224 sha3_256 sha3_384 sha3_512"), d.Algorithm):
		return "", hosttask.Unsupportedf("hrun has the checksum algorithms md5, sha1, SHA-2 and SHA-3, such as sha256 or sha3_256, but not %q", algorithm)
	case strings.Contains(sum, "://"):
		return sum, nil
	default:
		d.Sum = strings.ToLower(nonWord().ReplaceAllString(sum, ""))
		if !hexadecimal().MatchString(d.Sum) {
			return "", errors.New("the digest in checksum is not hexadecimal")
		}
	}
	return "", nil
}

// judge reads what a download reports. It fails if there is no file, and prints "saved" for new content.
const judge = `{ word = $1; sub(/^[^ ]* ?/, ""); f[word] = $0 }
END {
	if (f["unlisted"] != "") why = "the list of checksums has none for it"
	else if (f["wanted"] != "") why = "it does not match its checksum: expected " f["wanted"] ", got " f["got"]
	else if (f["dest"] == "") why = f["code"] > 0 ? "HTTP status " f["code"] : "the request has failed: " f["error"]
	if (why != "") { print "cannot download " ENVIRON["address"] ": " why | "cat >&2"; exit 1 }
	if (f["new"] "" != f["old"] "") print "saved"
}`

// Whole is a download that also does what the module does with its report: it fails if the request has,
// sets the attributes of a file that it keeps, and counts only if something has changed.
type Whole struct{ download }

// Whole returns the download as a [Whole].
func (d download) Whole() Whole { return Whole{d} }

// Plan returns the download, or else the attributes that differ.
func (w Whole) Plan(got string) (tasks.Change, error) {
	c, err := w.download.Plan(got)
	verdict, look, _ := strings.Cut(got, "\n")
	if c.Empty() || verdict != Due && verdict != Unsure {
		return c, err
	}
	step := &c.Steps[0]
	step.Do = "said=$( " + sh.Subshell(step.Do) + `) || exit
printf '%s\n' "$said" | ` + sh.Cmd("env", "address="+w.Request.Shown(), "awk", judge)
	var attributes tasks.Change
	if f, _, _ := hostfile.Parse(look); verdict == Unsure && f.Final.Exists() {
		attributes, _ = w.Into.Plan(f)
	}
	if attributes.Empty() {
		step.Do = uncounted.Unless(step.Do, "grep -qx saved")
	}
	c.Steps = append(c.Steps, attributes.Steps...)
	return c, err
}
