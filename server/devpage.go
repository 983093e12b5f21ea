// SPDX-License-Identifier: MIT

// Under "troupe dev", embedded pages are served from disk, reload when their files change, and show build errors.

package server

import (
	"bytes"
	_ "embed" // for reloadScript
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// The interface to "troupe dev". cmd/troupe/internal/dev/page.go has the other side.
const (
	// devDirVariable names a folder that exists only while the command runs.
	devDirVariable = "TROUPE_DEV_DIR"
	// In that folder, the command keeps a line "HASH PATH" for each file that a build would embed.
	devEmbeddedFile = "embedded"
	// The server appends a line for each folder that it serves from disk.
	devPagesFile = "pages"
	// The command keeps the output of a failed build in this file, until a build succeeds.
	devErrorFile = "error"
)

const (
	devPollEvery = 100 * time.Millisecond
	devMaxWait   = 20 * time.Second // below the timeouts of proxies
)

//go:embed devpage.js
var reloadScript string

// A devPage replaces the file server of an embedded folder. It serves only the files that a build would embed.
type devPage struct {
	folder   string
	devDir   string
	stopping *atomic.Bool
}

// withDevPage returns handler itself, unless that is the file server of an embedded folder under "troupe dev".
// It never replaces a wrapped file server, because the wrapper may check access or set headers.
func withDevPage(handler http.Handler, stopping *atomic.Bool, log *slog.Logger) http.Handler {
	devDir := os.Getenv(devDirVariable)
	if devDir == "" || reflect.TypeOf(handler) != reflect.TypeOf(http.FileServer(nil)) {
		return handler
	}
	files, err := readEmbedded(devDir)
	folder := files.folderOf(handler)
	if folder != "" {
		err = appendLine(filepath.Join(devDir, devPagesFile), folder)
	}
	if err != nil {
		log.Warn("server: failed to serve the page from disk for troupe dev", "err", err)
	}
	if err != nil || folder == "" {
		return handler
	}
	return &devPage{folder: folder, devDir: devDir, stopping: stopping}
}

func appendLine(name, line string) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, line)
	return errors.Join(err, f.Close())
}

func (p *devPage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	var err error
	switch r.URL.Query().Get("troupe-dev") {
	case "script":
		w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		fmt.Fprint(w, reloadScript)
	case "wait":
		err = p.awaitChange(w, r)
	default:
		err = p.serveFile(w, r)
	}
	if errors.Is(err, os.ErrNotExist) {
		http.NotFound(w, r)
	} else if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (p *devPage) files() (embeddedFiles, error) {
	all, err := readEmbedded(p.devDir)
	return all.below(p.folder), err
}

func (p *devPage) serveFile(w http.ResponseWriter, r *http.Request) error {
	files, err := p.files()
	if err != nil {
		return err
	}
	name := path.Clean("/" + r.URL.Path)
	if index := path.Join(name, "index.html"); files[index] != "" {
		if !strings.HasSuffix(r.URL.Path, "/") {
			relative := url.URL{Path: path.Base(name) + "/", RawQuery: r.URL.RawQuery}
			w.Header().Set("Location", relative.String())
			w.WriteHeader(http.StatusFound)
			return nil
		}
		name = index
	}
	if files[name] == "" {
		return os.ErrNotExist
	}
	data, err := os.ReadFile(filepath.Join(p.folder, name))
	if err != nil {
		return err
	}
	isHTML := path.Ext(name) == ".html" || path.Ext(name) == ".htm"
	isForScript := r.Header.Get("Sec-Fetch-Dest") == "empty"
	if isHTML && !isForScript {
		// The address is relative to the page, so it also works behind a path prefix.
		data = fmt.Appendf(data, "\n<script type=\"module\" src=\"?troupe-dev=script&amp;version=%s\"></script>\n", files.version())
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
	return nil
}

// awaitChange responds with status 205 when the files differ from the request's version, with the build's error when
// that differs from the request's, and otherwise with 204.
func (p *devPage) awaitChange(w http.ResponseWriter, r *http.Request) error {
	deadline := time.Now().Add(devMaxWait)
	for time.Now().Before(deadline) && !p.stopping.Load() {
		files, err := p.files()
		if err != nil {
			return err
		}
		if files.version() != r.URL.Query().Get("version") {
			w.WriteHeader(http.StatusResetContent)
			return nil
		}
		failure, err := readBuildError(p.devDir)
		if err != nil {
			return err
		}
		if failure.ID != r.URL.Query().Get("error") {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(failure) // the page has gone
			return nil
		}
		select {
		case <-r.Context().Done():
			return nil
		case <-time.After(devPollEvery):
		}
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// A buildError is zero after a successful build.
type buildError struct {
	ID     string `json:"id"`
	Output string `json:"output"`
}

func readBuildError(devDir string) (buildError, error) {
	output, err := os.ReadFile(filepath.Join(devDir, devErrorFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return buildError{}, err
	}
	if len(output) == 0 {
		return buildError{}, nil
	}
	return buildError{ID: hashText(string(output)), Output: string(output)}, nil
}

func hashText(text string) string {
	hash := fnv.New64a()
	fmt.Fprint(hash, text)
	return strconv.FormatUint(hash.Sum64(), 16)
}

// embeddedFiles has the hashes of files by their paths.
type embeddedFiles map[string]string

func readEmbedded(devDir string) (embeddedFiles, error) {
	data, err := os.ReadFile(filepath.Join(devDir, devEmbeddedFile))
	files := embeddedFiles{}
	for line := range strings.Lines(string(data)) {
		hash, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		files[name] = hash
	}
	return files, err
}

// below returns the files in a folder, with paths such as "/lib/client.js".
func (all embeddedFiles) below(folder string) embeddedFiles {
	files := embeddedFiles{}
	for name, hash := range all {
		if rest, isBelow := strings.CutPrefix(name, folder+string(filepath.Separator)); isBelow {
			files["/"+filepath.ToSlash(rest)] = hash
		}
	}
	return files
}

func (all embeddedFiles) version() string {
	return hashText(fmt.Sprint(all)) // in the order of the keys
}

// folderOf returns the only folder whose files a file server has embedded, or "".
// Neither a file server nor an embed.FS exposes its source.
func (all embeddedFiles) folderOf(fileServer http.Handler) (found string) {
	tried := map[string]bool{}
	for name := range all {
		for folder := filepath.Dir(name); !tried[folder]; folder = filepath.Dir(folder) {
			tried[folder] = true
			if !all.below(folder).areEmbeddedIn(fileServer, folder) {
				continue
			}
			if found != "" {
				return ""
			}
			found = folder
		}
	}
	return found
}

// areEmbeddedIn compares names and sizes. Unlike a file on disk, an embedded file has no modification time.
func (all embeddedFiles) areEmbeddedIn(fileServer http.Handler, folder string) bool {
	for name := range all {
		info, err := os.Stat(filepath.Join(folder, name))
		if err != nil {
			return false
		}
		if dir, base := path.Split(name); base == "index.html" {
			name = dir
		}
		response := headResponse{Writer: io.Discard, header: http.Header{}}
		fileServer.ServeHTTP(&response, &http.Request{Method: http.MethodHead, URL: &url.URL{Path: name}})
		hasSameSize := response.header.Get("Content-Length") == strconv.FormatInt(info.Size(), 10)
		if response.status != http.StatusOK || !hasSameSize || response.header.Get("Last-Modified") != "" {
			return false
		}
	}
	return len(all) > 0
}

type headResponse struct {
	io.Writer
	header http.Header
	status int
}

func (r *headResponse) Header() http.Header    { return r.header }
func (r *headResponse) WriteHeader(status int) { r.status = status }
