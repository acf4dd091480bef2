package interp_test

import (
	"log"
	"os"
	"testing"
)

// With an empty PATH, the results do not depend on whether ansible-core is installed.
func TestMain(m *testing.M) {
	if err := os.Setenv("PATH", ""); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
