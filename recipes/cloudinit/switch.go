package cloudinit

// Switch is an optional boolean. The zero value uses cloud-init's default.
type Switch int

// The choices.
const (
	Unset Switch = iota
	On
	Off
)

// not returns the opposite.
func (s Switch) not() Switch {
	switch s {
	case On:
		return Off
	case Off:
		return On
	}
	return Unset
}
