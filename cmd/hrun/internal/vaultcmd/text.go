package vaultcmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var plainKey = lazyregexp.New(`^[A-Za-z_][\w.-]*$`)

func (v *vault) encryptString(ctx context.Context, in *invocation.Invocation, texts []string) error {
	texts, names := slices.Clone(texts), slices.Clone(v.names)
	if !slices.Contains(texts, stream) && (len(texts) == 0 || v.stdinName != "" || v.prompt) {
		texts = append(texts, stream)
	}
	if len(names) > len(texts) {
		return cmderr.Usagef("there are more names than texts")
	}
	names = append(names, make([]string, len(texts)-len(names))...)
	if i := slices.Index(texts, stream); i >= 0 {
		var err error
		texts[i], err = v.readText(ctx, in)
		if err != nil {
			return err
		}
		names[i] = cmp.Or(v.stdinName, names[i])
	}
	if slices.Contains(texts, "") {
		return errors.New("the text to encrypt is empty")
	}
	key, err := v.passwords.Key(ctx, in)
	if err != nil {
		return err
	}
	var yaml []byte
	for i, text := range texts {
		data, err := seal(text, key)
		if err != nil {
			return err
		}
		if name := names[i]; plainKey().MatchString(name) {
			yaml = append(yaml, name+": "...)
		} else if name != "" {
			yaml = append(yaml, strconv.Quote(name)+": "...)
		}
		yaml = append(yaml, "!vault |\n"...)
		for line := range strings.Lines(string(data)) {
			yaml = append(yaml, "          "+line...) // as deep as ansible-vault indents it
		}
	}
	return v.finish(ctx, in, "", []change{{name: cmp.Or(v.output, stream), data: yaml}})
}

// readText prompts on a terminal, and otherwise reads standard input verbatim.
func (v *vault) readText(ctx context.Context, in *invocation.Invocation) (string, error) {
	if in.OnTerminal() {
		return in.AskVariable(ctx, "text to encrypt")
	}
	all, err := v.read(ctx, in, nil)
	if err != nil {
		return "", err
	}
	text := string(all[0].data)
	if strings.Count(text, "\n") == 1 && strings.HasSuffix(text, "\n") {
		in.Warn("the value includes the newline at its end; to leave that out, use printf instead of echo")
	}
	return text, nil
}
