package schedule

import (
	"slices"
	"testing"
	"time"
)

func TestCreatedHostsDependOnTheStageThatCreatesThem(t *testing.T) {
	creating := func(name string, test func(*trial)) {
		rule(t, name, func(r *trial) {
			r.stage("create", "a").Creates = named("bcf")
			r.stage("y", "bc")
			test(r)
		})
	}
	creating("they are reached and locked anew after it", func(r *trial) {
		r.wantDetails("a:lock | a:create | b:disconnect c:disconnect | a:unlock | b:lock c:lock | b:y c:y", "")
	})
	rule(t, "all are locked before any of them works", func(r *trial) {
		r.stage("create", "a").Creates = named("bc")
		r.stage("y", "b")
		r.stage("z", "bc")
		r.wantDetails("a:lock | a:create | b:disconnect c:disconnect | a:unlock | b:lock c:lock | b:y | b:z c:z", "")
	})
	creating("they keep their connections if it had nothing to do", func(r *trial) {
		r.on("a", hasDone("create"))
		r.stage("x", "a")
		r.play.Stages = append(r.play.Stages[2:], r.play.Stages[:2]...)
		r.wantDetails("a:lock | a:x | a:unlock | b:lock c:lock | b:y c:y", "")
	})
	creating("they are not tried if it fails", func(r *trial) {
		r.on("a", fails("create"))
		r.wantDetails("a:lock | a:create | a:unlock", "a failed, b not created, c not created")
	})
	creating("they may well exist if another run holds a lock", func(r *trial) {
		r.on("d", busyFor(time.Hour))
		r.stage("z", "de")
		r.wantDetails("a:lock d:busy e:lock | a:unlock e:unlock | a:lock | d:busy | a:unlock",
			"a stopped by the lock of d, b stopped by the lock of d, c stopped by the lock of d, d locked, e stopped by the lock of d")
	})
	creating("also if that fails only the creator", func(r *trial) {
		r.on("a", busyFor(time.Hour))
		later := slices.Clone(r.play.Stages)
		r.stage("x", "d")
		r.run(later...)
		r.want("d:x", "a locked, b stopped by the lock of a, c stopped by the lock of a")
	})
	creating("a canceled run says nothing of them", func(r *trial) {
		r.on("a", fails("create"), after("create", r.cancel))
		r.want("a:create", "a failed")
	})
	creating("a read-only stage creates nothing", func(r *trial) {
		r.play.Stages[0].SetReadOnly(true)
		r.want("b:y c:y", "a failed")
	})
	creating("in a check, one that does not respond is absent, and is asked once", func(r *trial) {
		r.config.Check = true
		r.on("b", down)
		r.stage("again", "a").Creates = named("b")
		r.wantDetails("b:down", "b absent")
	})
	creating("unless the check was canceled meanwhile", func(r *trial) {
		r.config.Check = true
		r.on("b", down, after("down", r.cancel))
		r.want("", "")
	})
	creating("it is unreachable if it should exist", func(r *trial) {
		r.config.Check = true
		r.on("a", hasDone("create"))
		r.on("b", down)
		r.stage("again", "a").Creates = named("b")
		r.wantDetails("b:down", "b unreachable")
	})
}
