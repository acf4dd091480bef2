package selinux

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestPlans(t *testing.T) {
	wanted := map[string]tasks.Task{
		"on":       Boolean{Name: "httpd_can_network_connect", On: true},
		"off":      Boolean{Name: "httpd_can_network_connect"},
		"label":    Label{Path: "/srv/my.app", Type: "httpd_sys_content_t"},
		"no label": Label{Path: "/srv/my.app", Absent: true},
		"port":     Port{Port: 8080, Type: "http_port_t"},
		"no port":  Port{Port: 8080, Absent: true},
	}
	taskstest.Plans(t, wanted)
	for name, task := range wanted {
		taskstest.Golden(t, strings.ReplaceAll(name, " ", "-")+"-probe", task.Probe())
		_, err := task.Plan("disabled\n")
		if final := (*tasks.FinalError)(nil); !errors.As(err, &final) {
			t.Errorf("%s: without SELinux the error is %v, want a final one", name, err)
		}
	}
}

func TestValidate(t *testing.T) {
	for want, task := range map[string]interface {
		tasks.Task
		Validate() error
	}{
		"not a valid boolean name":         Boolean{Name: "a b"},
		"not a valid type name":            Label{Path: "/srv"},
		"is a pattern":                     Label{Path: "/srv(/.*)?", Type: "a_t"},
		"is not absolute":                  Label{Path: "srv", Type: "a_t"},
		"an absent label":                  Label{Path: "/srv", Type: "a_t", Absent: true},
		"between 1 and 65535":              Port{Type: "a_t"},
		"unknown protocol":                 Port{Port: 1, Protocol: "icmp", Type: "a_t"},
		"\"a:b\" is not a valid type name": Port{Port: 1, Type: "a:b"},
		"an absent port":                   Port{Port: 1, Type: "a_t", Absent: true},
	} {
		if err := task.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate of %+v is %v, want %q", task, err, want)
		}
		if _, err := task.Plan("enabled\n"); err == nil {
			t.Errorf("Plan accepts %+v", task)
		}
	}
}
