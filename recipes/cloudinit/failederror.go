package cloudinit

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// FailedError reports that cloud-init failed on a machine, or did not use the
// expected seed.
type FailedError struct {
	Why    string   // empty if Errors is set
	Errors []string // module errors, each prefixed with the module's name if known
}

func (e *FailedError) Error() string {
	if len(e.Errors) == 0 {
		return "cloud-init: " + e.Why
	}
	return "cloud-init failed: " + strings.Join(e.Errors, "; ") + " (see /var/log/cloud-init-output.log and cloud-init.log on the machine)"
}

// moduleError matches cloud-init's report of a failed module, a Python tuple.
var moduleError = lazyregexp.New(`(?s)^\('([^']+)', (.*)\)$`)

// judge checks cloud-init's result.
func (f Finished) judge(instance, result string) error {
	var r struct {
		V1 *struct {
			Datasource string   `json:"datasource"`
			Errors     []string `json:"errors"`
		} `json:"v1"`
	}
	if err := json.Unmarshal([]byte(result), &r); err != nil || r.V1 == nil {
		return fmt.Errorf("unexpected content in /run/cloud-init/result.json: %q", result)
	}
	if len(r.V1.Errors) > 0 {
		e := &FailedError{}
		for _, said := range r.V1.Errors {
			if of := moduleError().FindStringSubmatch(said); of != nil {
				said = of[1] + ": " + strings.ReplaceAll(of[2], `\n`, " ") // Python's line feed
			}
			e.Errors = append(e.Errors, shortened(said))
		}
		return e
	}
	if f.Instance != "" && instance != f.Instance {
		return &FailedError{Why: fmt.Sprintf("the machine was configured as instance %s (%s), expected %s", instance, r.V1.Datasource, f.Instance)}
	}
	return nil
}
