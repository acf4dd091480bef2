package dnsmasq

// Text returns the configuration of dnsmasq as the role writes it, or what is wrong
// with the fields.
func (s Server) Text() (string, error) {
	if err := s.check(); err != nil {
		return "", err
	}
	return s.configuration(), nil
}
