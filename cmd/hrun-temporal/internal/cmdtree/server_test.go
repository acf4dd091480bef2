package cmdtree

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
)

func TestSettingsTakeCredentialsOutOfTheEnvironment(t *testing.T) {
	s := &server{keyFile: filepath.Join(t.TempDir(), "key")}
	if err := seal.Generate(s.keyFile); err != nil {
		t.Fatal(err)
	}
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	kept := map[string]bool{
		"TEMPORAL_NAMESPACE": true, "TEMPORAL_API_KEY": false, "TEMPORAL_CODEC_AUTH": false, "TEMPORAL_GRPC_META_X_TOKEN": false,
	}
	for name := range kept {
		t.Setenv(name, "value")
	}
	o, _, err := s.settings(&cobra.Command{})
	if err != nil {
		t.Fatal(err)
	}
	if headers, err := o.HeadersProvider.GetHeaders(t.Context()); err != nil || headers["x-token"] != "value" {
		t.Errorf("the client has the headers %v, %v", headers, err)
	}
	for name, want := range kept {
		if _, got := os.LookupEnv(name); got != want {
			t.Errorf("%s is set: %t, want %t", name, got, want)
		}
	}
}
