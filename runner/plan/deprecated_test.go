package plan

import (
	"errors"
	"testing"
)

func TestDriftErrorMatchesAStalePlan(t *testing.T) {
	var err error = &StaleError{Hosts: "web is gone"}
	if drift, ok := errors.AsType[*DriftError](err); !ok || drift.Hosts != "web is gone" {
		t.Errorf("got %v", drift)
	}
}
