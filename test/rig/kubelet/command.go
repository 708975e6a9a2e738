package kubelet

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const terminationFile = "termination.log"

// command makes up for the missing container by arguments: paths lead to the volumes' directories, and
// the process listens at the pod's address only.
func (w *worker) command(c *corev1.Container) (*exec.Cmd, error) {
	if len(c.Command) == 0 {
		return nil, errors.New("the container has no command, and images are not read")
	}
	program, err := w.Program(c.Image, c.Command[0])
	if err != nil {
		return nil, err
	}
	env, err := w.environment(c)
	if err := errors.Join(err, w.choosePorts(c)); err != nil {
		return nil, err
	}
	cmd := exec.Command(program)
	cmd.Dir = w.file("")
	references := []string{"$$", "$"}
	for name, value := range env {
		cmd.Env, references = append(cmd.Env, name+"="+value), append(references, "$("+name+")", value)
	}
	for _, arg := range slices.Concat(c.Command[1:], c.Args) {
		arg = strings.NewReplacer(references...).Replace(arg)
		value := strings.IndexByte(arg, '=') + 1
		cmd.Args = append(cmd.Args, arg[:value]+w.localize(c, arg[value:]))
	}
	if c.Name == desired.ContainerName && len(cmd.Args) > 1 {
		directives, err := w.directives(c, cmd.Args[1])
		if err != nil {
			return nil, err
		}
		cmd.Args = append(cmd.Args, directives...)
	}
	if w.Adjust != nil {
		w.Adjust(w.pod, cmd)
	}
	return cmd, nil
}

// localize returns what a path or a ":port" within the container is on this machine.
func (w *worker) localize(c *corev1.Container, value string) string {
	if value == c.TerminationMessagePath {
		return w.file(terminationFile)
	}
	for _, m := range c.VolumeMounts {
		if strings.HasPrefix(value+"/", m.MountPath+"/") {
			return w.volumes[m.Name] + value[len(m.MountPath):]
		}
	}
	for declared, port := range w.ports {
		if value == fmt.Sprint(":", declared) {
			return w.address(port)
		}
	}
	return value
}

// directives override those in a server's file, which has to stay as it is: the operator compares its hash.
func (w *worker) directives(c *corev1.Container, file string) (args []string, err error) {
	config, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(config)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if local := w.localize(c, value); local != value {
			args = append(args, "--"+name, local)
		}
	}
	return append(args, "--bind", w.ip, "--lockstep-api-bind", w.ip, "--lockstep-http-port", fmt.Sprint(w.ports[desired.HTTPPort]),
		"--lockstep-shared-memory", w.SharedMemory), nil
}

func (w *worker) address(port int32) string { return net.JoinHostPort(w.ip, fmt.Sprint(port)) }

// choosePorts avoids those at which another program listens on all addresses, as many do at 8080.
func (w *worker) choosePorts(c *corev1.Container) error {
	w.ports = map[int32]int32{}
	for _, p := range c.Ports {
		port, err := tryPort(w.address(p.ContainerPort))
		if err != nil {
			if port, err = tryPort(w.address(0)); err != nil {
				return err
			}
		}
		w.ports[p.ContainerPort] = port
	}
	return nil
}

// environment has nothing of this process's, so none of the user's credentials.
func (w *worker) environment(c *corev1.Container) (map[string]string, error) {
	env := map[string]string{"TMPDIR": w.file(""), "AWS_EC2_METADATA_DISABLED": "true"}
	for _, from := range c.EnvFrom {
		if from.SecretRef == nil {
			return nil, errors.New("envFrom is implemented only for Secrets")
		}
		var secret corev1.Secret
		if err := w.get(from.SecretRef.Name, &secret); err != nil {
			return nil, err
		}
		for name, value := range secret.Data {
			env[name] = string(value)
		}
	}
	fields := map[string]string{"metadata.name": w.pod.Name, "metadata.namespace": w.pod.Namespace, "status.podIP": w.ip}
	for _, v := range c.Env {
		switch from := v.ValueFrom; {
		case from == nil:
			env[v.Name] = v.Value
		case from.FieldRef != nil:
			env[v.Name] = fields[from.FieldRef.FieldPath]
		case from.SecretKeyRef != nil:
			var secret corev1.Secret
			if err := w.get(from.SecretKeyRef.Name, &secret); err != nil {
				return nil, err
			}
			env[v.Name] = string(secret.Data[from.SecretKeyRef.Key])
		}
	}
	if mount := w.pod.Spec.AutomountServiceAccountToken; w.pod.Spec.ServiceAccountName == "" || mount != nil && !*mount {
		return env, nil
	}
	env["KUBECONFIG"] = w.file("kubeconfig.yaml")
	return env, w.writeKubeconfig(env["KUBECONFIG"])
}

// writeKubeconfig gives the pod the rights of its ServiceAccount.
func (w *worker) writeKubeconfig(file string) error {
	const year = 365 * 24 * 60 * 60 // nobody renews the token
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: w.pod.Namespace, Name: w.pod.Spec.ServiceAccountName}}
	token := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(int64(year))}}
	if err := w.API.Client.SubResource("token").Create(w.wanted, account, token); err != nil {
		return err
	}
	config, err := clientcmd.Load(w.API.Kubeconfig)
	if err != nil {
		return err
	}
	for name := range config.AuthInfos {
		config.AuthInfos[name] = &clientcmdapi.AuthInfo{Token: token.Status.Token}
	}
	return clientcmd.WriteToFile(*config, file)
}
