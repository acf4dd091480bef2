package apply

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
)

// Serial is the value of --serial, for other commands.
type Serial = batches

// batches is a flag such as "1,25%".
type batches struct{ recipes.Batches }

func (b *batches) Set(text string) error {
	b.Batches = nil
	for _, word := range strings.Split(text, ",") {
		size, err := parseSize(strings.TrimSpace(word))
		if err != nil {
			return err
		}
		b.Batches = append(b.Batches, size)
	}
	return b.Validate()
}

// String returns what Set accepts, so that a command line can be rebuilt.
func (b *batches) String() string {
	var words []string
	for _, size := range b.Batches {
		words = append(words, formatSize(size))
	}
	return strings.Join(words, ",")
}

func (*batches) Type() string { return "N|N%" }

func formatSize(size recipes.Size) string { return strings.ReplaceAll(size.String(), " ", "") }

func parseSize(word string) (recipes.Size, error) {
	number, isPercent := strings.CutSuffix(word, "%")
	n, err := strconv.Atoi(number)
	if err != nil {
		return recipes.Size{}, fmt.Errorf("%q is not a number of hosts or a percentage", word)
	}
	if isPercent {
		return recipes.Percent(n), nil
	}
	return recipes.Hosts(n), nil
}

// failures is a flag that is a percentage from 0 to 100, with or without the sign.
type failures struct{ recipes.Size }

func (f *failures) Set(text string) error {
	n, err := strconv.Atoi(strings.TrimSuffix(text, "%"))
	if err != nil || n < 0 || n > 100 {
		return fmt.Errorf("%q is not a percentage between 0 and 100", text)
	}
	f.Size = recipes.Percent(n)
	return nil
}

func (f *failures) String() string { return formatSize(f.Size) }
func (*failures) Type() string     { return "N" }
