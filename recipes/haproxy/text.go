package haproxy

// Text returns haproxy.cfg as the role writes it, or what is wrong with the fields.
// The text holds the password of the stats page in clear.
func (p Proxy) Text() (string, error) {
	p = p.WithDefaults()
	if err := p.check(); err != nil {
		return "", err
	}
	return p.render()
}
