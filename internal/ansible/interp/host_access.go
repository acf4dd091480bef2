package interp

import (
	"errors"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
)

func (h *host) Reconnect(within time.Duration) error {
	c := h.call
	if to, err := c.connection(); err != nil {
		return err
	} else if to.Host.Name != c.host {
		return invalidError{errors.New("waiting for the connection cannot be delegated")}
	}
	to, err := c.locateTarget()
	if err != nil && !errors.As(err, new(*program.Unreachable)) {
		return err
	}
	if err == nil && c.driver.Pending() {
		return newLoginTrial(c.walker, to).connectOnce()
	}
	defer c.driver.Expire()
	return classify(c.driver.Reconnect(within))
}

func (h *host) Sleep(pause time.Duration) error {
	c := h.call
	c.endChain()
	if pause <= 0 {
		return nil
	}
	_, err := c.sleep(pause, "waiting for "+pause.String())
	return classify(err)
}

func (h *host) Find(kind, name string) (string, error) { return h.call.view.FindTree(kind, name) }

func (h *host) Conceal(secret string) { h.call.run.conceal(secret) }

func (h *host) Var(name string) (any, bool, error) {
	c := h.call
	view := h.call.view
	if to := c.scope.delegate; to != "" && to != c.host && strings.HasPrefix(name, "ansible_") {
		view = c.run.vars.View(to, c.run.vars.State(to), c.delegateLayers(c.scope, c.locals))
	}
	v, defined, err := view.Var(name)
	if setting, set := c.run.options.Settings.Variables[name]; set && !defined && err == nil {
		return setting, true, nil
	}
	return v, defined, err
}

func (h *host) Read(path string) ([]byte, bool, error) {
	return h.call.view.Read(path)
}

func (h *host) Render(path string, options map[string]any) (string, error) {
	text, err := h.call.view.Render(path, options)
	if err != nil {
		return "", err
	}
	return text, h.call.compareRendering(path, options)
}

func (h *host) Warn(warning string) { h.call.warn(warning) }

// warn shows a warning, and adds it to the call's result.
func (c *call) warn(warning string) {
	c.warnings = append(c.warnings, warning)
	if !c.hasNoLog() {
		c.notice(c.task.Place.String() + ": " + warning)
	}
}
