package keepalived

// Text returns keepalived.conf as the role writes it on that host, or what is wrong
// with the fields. The text holds the VRRP password in clear.
func (r Router) Text(host string) (string, error) {
	r = r.WithDefaults()
	if err := r.check(); err != nil {
		return "", err
	}
	return r.render(host)
}
