package jinja

import "time"

// noteVolatile tells the environment about a filter or a function that uses random numbers or
// the clock.
func (c *call) noteVolatile(name string) {
	switch builtinName(name) {
	case "random", "shuffle", "random_mac", "lipsum", "password_hash", "vault", "now", "strftime":
		if c.env.Volatile != nil {
			c.env.Volatile()
		}
	}
}

// recorded returns a value that differs each time; see [Environment.Record].
func recorded[T any](c *call, name string, compute func() (T, error)) T {
	if c.env.Record == nil {
		return must(compute())
	}
	return as[T](must(c.env.Record(name, func() (any, error) { return compute() })))
}

// clock returns the current time. A recorded one keeps its time zone.
func (c *call) clock() time.Time {
	if c.env.Record == nil {
		return time.Now()
	}
	parts := recorded(c, "clock", func() ([]any, error) {
		t := time.Now()
		zone, offset := t.Zone()
		return []any{t.UnixNano(), zone, int64(offset)}, nil
	})
	return time.Unix(0, as[int64](parts[0])).In(time.FixedZone(as[string](parts[1]), int(as[int64](parts[2]))))
}
