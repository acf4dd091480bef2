package inventory

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

const kubectlPrefix = "ansible_kubectl_"

var kubectlToken = []string{kubectlPrefix + "token", kubectlPrefix + "api_key"}

// kubectlSetting is a setting of Ansible's kubectl connection. Later names win.
type kubectlSetting struct {
	variables   string // without their prefix
	environment string // without K8S_AUTH_
	set         func(c *Container, text string)
}

func kubectlSettings() []kubectlSetting {
	flag := func(name string) func(*Container, string) {
		return func(c *Container, text string) { c.Args = append(slices.Clip(c.Args), name+"="+text) }
	}
	return []kubectlSetting{
		{"pod", "POD", func(c *Container, text string) { c.Name = text }},
		{"container", "CONTAINER", func(c *Container, text string) { c.ExecArgs = append(slices.Clip(c.ExecArgs), "--container="+text) }},
		{"namespace", "NAMESPACE", flag("--namespace")},
		{"kubeconfig config", "KUBECONFIG", flag("--kubeconfig")},
		{"context", "CONTEXT", flag("--context")},
		{"host server", "HOST SERVER", flag("--server")},
		{"cert_file client_cert", "CERT_FILE", flag("--client-certificate")},
		{"key_file client_key", "KEY_FILE", flag("--client-key")},
		{"ssl_ca_cert ca_cert", "SSL_CA_CERT", flag("--certificate-authority")},
		{"verify_ssl validate_certs", "VERIFY_SSL", func(c *Container, text string) {
			verifies, valid := value.ParseBool(text)
			flag("--insecure-skip-tls-verify")(c, strconv.FormatBool(valid && !verifies))
		}},
		{"extra_args", "EXTRA_ARGS", func(c *Container, text string) { c.Args = slices.Concat(c.Args, strings.Fields(text)) }},
	}
}

func (s kubectlSetting) names() (all []string) {
	for name := range strings.FieldsSeq(s.variables) {
		all = append(all, kubectlPrefix+name)
	}
	return all
}

func kubectlVariables() []string {
	all := append([]string{kubectlPrefix + "password", kubectlPrefix + "local_env_vars"}, kubectlToken...)
	for _, s := range kubectlSettings() {
		all = append(all, s.names()...)
	}
	return all
}

func kubectlEnvironment(names string) (text string) {
	for name := range strings.FieldsSeq(names) {
		text = cmp.Or(os.Getenv("K8S_AUTH_"+name), text)
	}
	return text
}

// pod reads the variables of a kubectl connection.
func (r *variableReader) pod(c *Container) {
	for _, s := range kubectlSettings() {
		text := kubectlEnvironment(s.environment)
		if v, ok := r.find(s.names()...); ok {
			text = v.node.Text
			if v.node.Kind >= value.List {
				r.check(v, value.Unsupported(errors.New("it must be a text, such as the name of a file")))
			}
		}
		if text != "" {
			s.set(c, text)
		}
	}
	// Each can name a kubeconfig, whose credential plugin is a program.
	r.checkPrograms(kubectlPrefix+"kubeconfig", kubectlPrefix+"config", kubectlPrefix+"extra_args", kubectlPrefix+"local_env_vars")
	c.Env = slices.Concat(c.Env, r.assignments(kubectlPrefix+"local_env_vars"))
	r.password(&c.Token, kubectlToken...)
	if _, ok := r.lookup(kubectlToken...); !ok && c.Token == "" {
		c.Token = Password(kubectlEnvironment("TOKEN API_KEY"))
	}
	if v, ok := r.lookup(kubectlPrefix + "password"); ok {
		r.check(v, value.Unsupported(errors.New("it would show in the process list; put it in the kubeconfig, or use a token")))
	}
}
