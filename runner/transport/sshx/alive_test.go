package sshx

import (
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
)

// busy is a connection whose questions wait behind what is being sent.
type busy struct {
	ssh.Conn
	closed chan struct{}
}

func (b busy) SendRequest(string, bool, []byte) (bool, []byte, error) {
	<-b.closed
	return false, nil, errEnded
}

func (b busy) Close() error { close(b.closed); return nil }

// A connection stands as long as anything comes, answers or not.
func TestWhateverComesKeepsAConnection(t *testing.T) {
	conn := busy{closed: make(chan struct{})}
	c := &client{
		maxMissed: missedAnswers,
		Client:    &ssh.Client{Conn: conn},
		ended:     make(chan struct{}),
		arrivals:  &arrivals{},
		interval:  time.Second,
	}
	tick, over := make(chan time.Time), make(chan struct{})
	go func() { defer close(over); c.keepAlive(tick) }()
	for range 5 * missedAnswers {
		c.arrivals.count.Add(1)
		for range missedAnswers - 1 {
			select {
			case tick <- time.Time{}:
			case <-over:
				t.Fatal("given up while data came")
			}
		}
	}
	for silent := 0; ; silent++ {
		select {
		case tick <- time.Time{}:
			continue
		case <-over:
		}
		if silent > missedAnswers {
			t.Errorf("given up after %d ticks without a word", silent)
		}
		break
	}
	<-conn.closed
	if why := c.lost().Error(); !strings.Contains(why, "for 3s") {
		t.Errorf("the limit is not named: %s", why)
	}
}
