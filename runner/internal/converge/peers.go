package converge

func (d *driver) Shared() bool          { return false }
func (d *driver) Elsewhere(string) bool { return false }
func (d *driver) Publish([]byte)        {}
