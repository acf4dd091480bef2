package recipes

import "fmt"

// checkCreates returns an error if the stage runs on a host that it creates.
func (s *Stage) checkCreates() error {
	for _, made := range s.Creates {
		for _, h := range s.Hosts {
			if h.Name == made.Name {
				return fmt.Errorf("the stage creates %s, so it cannot also run on that host", h.Name)
			}
		}
	}
	return nil
}
