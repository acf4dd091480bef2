package interp

import "fmt"

// A worker that takes over evaluates all templates again. What a call has made of the clock, a
// random number or a lookup is therefore recorded, and the successor goes on with that. This
// covers the arguments, the items of a loop, the delegate, and the expressions of register.

// newView gives the call a view that has evaluated nothing yet.
func (c *call) newView() {
	layers, unrepeatable := c.layers(c.scope, c.locals), new(bool)
	layers.Unrepeatable = func() { *unrepeatable = true }
	c.view, c.unrepeatable = c.run.vars.View(c.host, c.state, layers), unrepeatable
}

// recorded returns v, which is from the call's view, or what an earlier worker had in its place.
func recorded[T any](c *call, what string, v T) (T, error) {
	if c.unrepeatable == nil || !*c.unrepeatable || c.ahead != nil || !c.onWorker() {
		return v, nil
	}
	data, replayed, err := c.driver.Record(c.id+" "+what, c.run.message(sentValue).value(v).data)
	if err != nil {
		return v, fatalError{err}
	} else if !replayed {
		return v, nil
	}
	kind, m := c.run.open(data)
	decoded := m.value()
	was, ok := decoded.(T)
	if !ok && decoded != nil || kind != sentValue {
		m.fail(errDamaged)
	}
	if m.err != nil {
		return v, fatalError{c.locate(fmt.Errorf("the run cannot be resumed without the recorded %s: %w", what, m.err))}
	}
	return was, nil
}
