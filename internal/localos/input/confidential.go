package input

import (
	"io"
	"strings"
	"sync"
	"time"
)

// promptDelay is how long the messages of a running program are held back. Most programs have printed
// their secret by then, so that it can be masked.
const promptDelay = time.Second

// messages is the stderr of a [Program.Confidential] program. It passes that on without the secret, and
// without the trace of "set -x", which has the secret before stdout does.
type messages struct {
	to     io.Writer
	secret func() string // what the program has printed on stdout so far

	mu       sync.Mutex
	unread   strings.Builder
	timer    *time.Timer     // nil unless a release is due
	command  string          // the last line of the trace
	inTrace  bool            // that line has not ended
	doubtful strings.Builder // lines that may continue a value in the trace
	closed   bool
}

func (m *messages) Write(p []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.timer == nil {
		m.timer = time.AfterFunc(promptDelay, func() { m.release(false) })
	}
	return m.unread.Write(p)
}

// release shows what is safe to show. Nothing follows the last one.
func (m *messages) release(last bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return
	}
	if m.timer != nil {
		m.timer.Stop()
	}
	m.timer = nil
	m.closed = last
	var shown strings.Builder
	if last {
		shown.WriteString(m.doubtful.String())
	}
	for line := range strings.Lines(m.unread.String()) {
		own, trace := m.split(line)
		isEchoed := strings.Contains(m.command, strings.TrimSpace(own))
		if last || m.command == "" || isEchoed {
			shown.WriteString(own)
		} else {
			m.doubtful.WriteString(own)
		}
		if trace != "" {
			m.command = trace
			m.inTrace = !strings.HasSuffix(trace, "\n")
		}
	}
	m.unread.Reset()
	_, _ = io.WriteString(m.to, withoutLinesOf(m.secret(), shown.String())) // there is nowhere to report that
}

// split separates the program's own text from the trace, which may follow a prompt on its line.
func (m *messages) split(line string) (own, trace string) {
	isBorder := strings.HasPrefix(line, "+-") || strings.HasPrefix(line, "+=")
	if m.inTrace || strings.HasPrefix(line, "+") && !isBorder {
		return "", line
	}
	if i := strings.Index(line, "+ "); i >= 0 && m.command != "" {
		return strings.TrimRight(line[:i], "+"), line[i:]
	}
	return line, ""
}

func withoutLinesOf(secret, text string) string {
	var pairs []string
	for line := range strings.Lines(string(Text([]byte(secret)))) {
		if trimmed := strings.TrimSpace(line); trimmed != "" {
			pairs = append(pairs, trimmed, "(secret)")
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// shown returns the stderr of a program that has ended.
func (p Program) shown(stderr, stdout *output) string {
	if !p.Confidential {
		return stderr.String()
	}
	var text strings.Builder
	m := messages{to: &text, secret: stdout.String}
	m.unread.Write(stderr.Bytes())
	m.release(true)
	return text.String()
}
