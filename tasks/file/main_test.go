package file_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }
