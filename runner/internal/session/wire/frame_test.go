package wire

import (
	"bufio"
	"bytes"
	"slices"
	"testing"
)

// FuzzFrames checks that any body without the nonce survives framing.
func FuzzFrames(f *testing.F) {
	for _, body := range []string{"", "a", "a\n", "\n", "\n\nx", "NONC end\n", "\x00\xff", "a\nNONCE"} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		if bytes.Contains(body, []byte("NONCE ")) {
			return
		}
		in := append([]byte("\nNONCE start\n"), body...)
		in = append(in, "\nNONCE end 0\ntail"...)
		parts := make(chan part, 8)
		(&frames{in: bufio.NewReaderSize(bytes.NewReader(in), 16), mark: []byte("NONCE ")}).run(parts)
		var got []part
		for p := range parts {
			got = append(got, p)
		}
		if len(got) != 3 || got[0].mark != "start" || got[1].mark != "end 0" || !bytes.Equal(got[1].body, body) || string(got[2].body) != "tail" {
			t.Fatalf("%q became %+v", body, got)
		}
	})
}

// A truncated body keeps a contiguous prefix.
func TestCutBodyIsABeginning(t *testing.T) {
	t.Parallel()
	long := bytes.Repeat([]byte("x"), maxBody-5)
	in := slices.Concat([]byte("NONCE start run 0\n"), long, []byte("\nlonger than the room\nshort\n\nNONCE end\n"))
	parts := make(chan part, 3)
	(&frames{in: bufio.NewReader(bytes.NewReader(in)), mark: []byte("NONCE ")}).run(parts)
	<-parts
	p := <-parts
	if !p.cut || !bytes.Equal(p.body, long) {
		t.Errorf("cut %t, %d bytes, the last are %q", p.cut, len(p.body), p.body[max(0, len(p.body)-10):])
	}
	if tail := <-parts; tail.cut {
		t.Error("the next body counts as cut, too")
	}
}

// Secrets are masked line by line, so the size of the buffer must not split a line.
func TestLinesAreWholeUpToALimit(t *testing.T) {
	in := slices.Concat(bytes.Repeat([]byte("x"), maxChunk-1), []byte("\n"), bytes.Repeat([]byte("y"), maxChunk+7))
	var got []int
	f := &frames{in: bufio.NewReader(bytes.NewReader(in)), mark: []byte("NONCE ")}
	f.line = func(_ string, line []byte) { got = append(got, len(line)) }
	f.run(make(chan part, 1))
	if want := []int{maxChunk, maxChunk, 7}; !slices.Equal(got, want) {
		t.Errorf("lines of %v bytes, want %v", got, want)
	}
}
