package session

import (
	"testing"

	"github.com/hrun-dev/hrun/runner/transport"
)

func TestOtherUserGetsANewShellForEachBatch(t *testing.T) {
	look := probe(1, "look").as("bob")
	rule(t, "on the session's login, and without its state directory", func(r *trial) {
		r.host.Connection.State = "/own/state"
		r.SetLock(Lock{Take: true})
		r.given(probes(look))
		r.want(probes(look), "probe 1", "sudo bob, 3 lock, 3 look")
		r.wantSent(3, "/own/state", 0)
		r.wantSent(3, "_pin()", 1)
	})
	rule(t, "or on one more login, if the transport cannot share it", func(r *trial) {
		r.fake.unshared = true
		r.want(probes(look), "probe 1", "dial, dial, sudo bob, 2 look")
		r.want(probes(look), "probe 1", "sudo bob, 3 look")
	})
	rule(t, "without a shell, the host is lost", func(r *trial) {
		r.fake.shellErrors = []error{nil, errDown}
		r.want(probes(look), "lost: no route", "dial, sudo bob")
	})
	rule(t, "a refusal fails the tasks and not the host", func(r *trial) {
		r.fake.refuses = map[string]error{"sudo": errRefused}
		why := " (" + errRefused.Error() + ")"
		r.want(Batch{Probes: []Probe{look}, Scripts: []Script{{Login: login("bob")}}}, "probe 1"+why+", run 0"+why, "dial, sudo bob")
		r.want(chain(look, probe(2, "").as("bob")), "apply 1"+why+", stale 2", "sudo bob")
		r.want(chain(look), "apply 1"+why+", stale 1", "sudo bob")
	})
	rule(t, "a whole session may be for one batch", func(r *trial) {
		r.Session = r.manager.OneShot(web("bob"))
		r.want(probes(probe(1, "look").as("")), "probe 1", "dial, sudo bob, 1 look")
	})
}

func TestSuStandsInForAMissingSudo(t *testing.T) {
	failed := func(method, stderr string) error {
		return &transport.BecomeError{User: "bob", Method: method, Reason: transport.BecomeFailed, Stderr: stderr}
	}
	noSudo, noUser := failed("", "motd\nenv: 'sudo': No such file"), failed("su", "su: no such user")
	brokenSudo, noOther := failed("", "sudo: syntax error"), failed("", "env: 'sh': No such file")
	const sudo, both = "sudo bob, sudo bob", "sudo bob, su bob -s /bin/sh, sudo bob, su bob -s /bin/sh"
	for name, c := range map[string]struct {
		allowed        bool
		sudo, su, want error
		log            string // of two batches
	}{
		"from then on":                    {true, noSudo, nil, nil, "sudo bob, su bob -s /bin/sh, su bob -s /bin/sh"},
		"only if the login allows it":     {false, noSudo, nil, noSudo, sudo},
		"not if sudo fails":               {true, brokenSudo, nil, brokenSudo, sudo},
		"not if something else is absent": {true, noOther, nil, noOther, sudo},
		"its own failure is reported":     {true, noSudo, noUser, noUser, both},
		"its refusal is not":              {true, noSudo, errRefused, noSudo, both},
		"nor that it is missing too":      {true, noSudo, failed("su", "env: 'su': No such file"), noSudo, both},
	} {
		rule(t, name, func(r *trial) {
			r.given(Batch{})
			r.fake.refuses = map[string]error{"sudo": c.sudo, "su": c.su}
			p := probe(1, "").as("bob")
			p.Step.Login.MayUseSu = c.allowed
			var got []error
			for range 2 {
				r.equal("error", r.Do(r.ctx, probes(p), func(result Result) { got = append(got, result.Err) }), nil)
			}
			r.equal("errors of the probe", got, []error{c.want, c.want})
			r.wantLog(c.log)
		})
	}
}
