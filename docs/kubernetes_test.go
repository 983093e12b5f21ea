// SPDX-License-Identifier: MIT

//go:build linux

package docs

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

// TestControlPlane follows operate/kubernetes.md on a real control plane that enforces the
// standard "restricted". The test takes the part of the scheduler and the kubelets.
func TestControlPlane(t *testing.T) {
	c := startControlPlane(t)
	guide, err := os.ReadFile("operate/kubernetes.md")
	require.NoError(t, err)
	block := func(heading string) string {
		_, section, _ := strings.Cut(string(guide), "## "+heading+"\n")
		return regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindStringSubmatch(section)[1]
	}
	c.write("game.yaml", block("The manifests"))
	c.write("gates.yaml", block("Client connections"))
	c.run("kubectl apply --warnings-as-errors -f game.yaml -f gates.yaml")
	for _, p := range c.awaitPods(5) {
		require.Equal(t, "Burstable", p.Status.QOSClass)
	}
	require.ErrorContains(t, c.shell("kubectl run plain --image=game"), `violates PodSecurity "restricted`)

	c.run("kubectl scale statefulset game --replicas=7")
	before := c.awaitPods(7)
	c.run(block("Rolling upgrades"))
	for i, p := range c.awaitPods(7) {
		require.NotEqual(t, before[i].Metadata.UID, p.Metadata.UID, p.Metadata.Name)
	}

	c.lost.Store("machine-1", true)
	c.lost.Store("machine-2", true)
	script := block("The quorum is lost")
	for _, stop := range []string{"kubectl wait --for=delete", "kubectl logs", "until kubectl exec"} {
		interrupted, _, found := strings.Cut(script, stop)
		require.True(t, found, stop)
		c.run(interrupted)
	}
	c.run(script)
	c.awaitPods(5)
	c.run(strings.Replace(script, "survivor=0", "survivor=2", 1))
	c.awaitPods(5)
	for _, name := range []string{"game-0", "game-2"} {
		volume, _ := c.recovered.Load(name)
		require.Equal(t, "data-"+name, volume)
	}
}

// controlPlane is etcd, the API server and the controllers, on loopback.
type controlPlane struct {
	t      *testing.T
	bin    string
	procs  *proctest.Group
	url    string
	token  string
	client *http.Client

	lost      sync.Map // the names of the machines whose kubelet is silent
	stopping  sync.Map // by the UID of a pod, since when it is being deleted
	recovered sync.Map // the claim of each pod that has run the command recover
}

func startControlPlane(t *testing.T) *controlPlane {
	bin := os.Getenv("TROUPE_TEST_KUBERNETES")
	if bin == "" {
		t.Skip("`.ci/databases kubernetes` runs this test")
	}
	port := proctest.ReservePorts(t, 3)
	c := &controlPlane{t: t, bin: bin, procs: proctest.ForTest(t), url: "https://" + proctest.Addr(port), token: rand.Text()}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.MarshalECPrivateKey(key)
	require.NoError(t, err)
	c.write("accounts.key", string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})))
	c.write("tokens", c.token+",operator,1,system:masters\n")
	c.write("config", fmt.Sprintf(`{"apiVersion": "v1", "kind": "Config", "current-context": "test",
		"clusters": [{"name": "test", "cluster": {"server": %q, "certificate-authority": "apiserver.crt"}}],
		"users": [{"name": "test", "user": {"token": %q}}], "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}`, c.url, c.token))
	c.write("admission", `{"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": [{"name": "PodSecurity",
		"configuration": {"apiVersion": "pod-security.admission.config.k8s.io/v1", "kind": "PodSecurityConfiguration",
		"defaults": {"enforce": "restricted", "warn": "restricted"}}}]}`)

	etcd := "http://" + proctest.Addr(port+1)
	c.start("etcd", "--listen-client-urls="+etcd, "--advertise-client-urls="+etcd, "--listen-peer-urls=http://"+proctest.Addr(port+2))
	c.start("kube-apiserver", "--etcd-servers="+etcd, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", fmt.Sprint("--secure-port=", port),
		"--endpoint-reconciler-type=none", "--cert-dir=.", "--token-auth-file=tokens", "--service-cluster-ip-range=10.0.0.0/24",
		"--admission-control-config-file=admission",
		"--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key")
	c.await(func() error { return c.shell("kubectl get --raw /readyz && kubectl get namespace default") })
	c.start("kube-controller-manager", "--kubeconfig=config", "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset-controller,pod-garbage-collector-controller,serviceaccount-controller")

	certificate, err := os.ReadFile(filepath.Join(c.procs.Dir, "apiserver.crt"))
	require.NoError(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificate)
	c.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	for i := range 7 {
		require.NoError(t, c.request("POST", "nodes", fmt.Sprintf(`{"metadata": {"name": "machine-%d"}}`, i), nil))
	}
	var kubelets sync.WaitGroup
	kubelets.Go(c.runKubelets)
	t.Cleanup(kubelets.Wait)
	return c
}

func (c *controlPlane) write(name, text string) {
	require.NoError(c.t, os.WriteFile(filepath.Join(c.procs.Dir, name), []byte(text), 0o600))
}

func (c *controlPlane) start(program string, args ...string) {
	cmd := exec.Command(filepath.Join(c.bin, program), args...)
	cmd.Dir = c.procs.Dir
	_, err := c.procs.Start(cmd, program)
	require.NoError(c.t, err)
}

func (c *controlPlane) await(check func() error) {
	c.t.Helper()
	require.NoError(c.t, c.procs.Await(c.t.Context(), "kube-apiserver", 3*time.Minute, check))
}

// shell runs a script. Its kubectl imitates the commands that need a container.
func (c *controlPlane) shell(script string) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), 6*time.Minute)
	defer cancel()
	const kubectl = `kubectl() {
		case $1 in
		logs) ;;
		exec) kubectl wait --for=condition=Ready pod "$2" && echo "$2 voting, leader" ;;
		*) "$PROGRAMS/kubectl" "$@" ;;
		esac
	}
	`
	cmd := exec.CommandContext(ctx, "bash", "-c", kubectl+script)
	cmd.Dir = c.procs.Dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "PROGRAMS=" + c.bin, "HOME=" + cmd.Dir, "KUBECONFIG=config"}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

func (c *controlPlane) run(script string) {
	c.t.Helper()
	require.NoError(c.t, c.shell(script))
}

func (c *controlPlane) request(method, path, body string, result any) error {
	r, err := http.NewRequestWithContext(c.t.Context(), method, c.url+"/api/v1/"+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+c.token)
	if method == "PATCH" {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := c.client.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s %s: %s", method, path, bytes.TrimSpace(text))
	case result != nil:
		return json.Unmarshal(text, result)
	}
	return nil
}

type pod struct {
	Metadata struct{ Name, UID, DeletionTimestamp string }
	Spec     struct {
		NodeName, RestartPolicy string
		Containers              []struct{ Args []string }
		Volumes                 []struct{ PersistentVolumeClaim struct{ ClaimName string } }
	}
	Status struct{ Phase, QOSClass string }
}

const (
	podsPath = "namespaces/default/pods/"
	stopTime = 3 * time.Second
)

// awaitPods waits until exactly the first count pods run.
func (c *controlPlane) awaitPods(count int) []pod {
	c.t.Helper()
	var list struct{ Items []pod }
	c.await(func() error {
		list.Items = nil
		if err := c.request("GET", podsPath, "", &list); err != nil {
			return err
		}
		if len(list.Items) != count {
			return fmt.Errorf("%d pods exist", len(list.Items))
		}
		for i, p := range list.Items {
			if p.Metadata.Name != fmt.Sprint("game-", i) || p.Status.Phase != "Running" {
				return fmt.Errorf("pod %d is %+v", i, p)
			}
		}
		return nil
	})
	return list.Items
}

// runKubelets advances all pods until the test ends. A request can conflict with a controller, and is then repeated.
func (c *controlPlane) runKubelets() {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for range tick.C {
		var list struct{ Items []pod }
		err := c.request("GET", podsPath, "", &list)
		if c.t.Context().Err() != nil || !assert.NoError(c.t, err) {
			return
		}
		for _, p := range list.Items {
			if err := c.advance(p); err != nil {
				c.t.Log(err)
			}
		}
	}
}

// advance takes a pod to its next state. Pod N runs on machine N, or on machine 6 if that is lost.
func (c *controlPlane) advance(p pod) error {
	path := podsPath + p.Metadata.Name
	_, isSilent := c.lost.Load(p.Spec.NodeName)
	switch {
	case p.Spec.NodeName == "":
		machine := strings.Replace(p.Metadata.Name, "game", "machine", 1)
		if _, isLost := c.lost.Load(machine); isLost {
			machine = "machine-6"
		}
		return c.request("POST", path+"/binding", fmt.Sprintf(`{"metadata": {"name": %q}, "target": {"name": %q}}`, p.Metadata.Name, machine), nil)
	case isSilent:
		return nil
	case p.Metadata.DeletionTimestamp != "":
		// As with preStop, a pod takes time to end. Otherwise "kubectl delete" can mistake its successor for it.
		if since, _ := c.stopping.LoadOrStore(p.Metadata.UID, time.Now()); time.Since(since.(time.Time)) < stopTime {
			return nil
		}
		return c.request("DELETE", path, fmt.Sprintf(`{"gracePeriodSeconds": 0, "preconditions": {"uid": %q}}`, p.Metadata.UID), nil)
	case p.Status.Phase != "Pending":
		return nil
	case p.Spec.RestartPolicy == "Never" && slices.Contains(p.Spec.Containers[0].Args, "recover"):
		for _, v := range p.Spec.Volumes {
			if claim := v.PersistentVolumeClaim.ClaimName; claim != "" {
				c.recovered.Store(p.Metadata.Name, claim)
			}
		}
		return c.request("PATCH", path+"/status", `{"status": {"phase": "Succeeded"}}`, nil)
	}
	return c.request("PATCH", path+"/status", `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}`, nil)
}
