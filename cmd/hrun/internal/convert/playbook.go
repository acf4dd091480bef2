package convert

import "errors"

// Playbook converts a playbook to a recipe. The error lists all that cannot be converted.
func Playbook(file string, o Options) (*Package, error) { return nil, errors.ErrUnsupported }
