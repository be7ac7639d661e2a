package initcmd

import (
	"bytes"
	_ "embed"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

//go:embed init_workflow.yaml.txt
var workflowText string

// workflowFolder is where GitHub looks for workflows, relative to the root of the git repository.
const workflowFolder = ".github/workflows"

// Name returns the name of the workflow. It contains the operator's folder, because a repository may have several operators.
func (s *InitSetup) Name() string {
	if s.Dir == "." {
		return "vmreplay"
	}
	return "vmreplay-" + filepath.ToSlash(s.Dir)
}

// WorkflowFile returns the path of the workflow, relative to the root of the git repository.
// A file that earlier releases have named with %2F keeps its name, because a second workflow would run every check twice.
func (s *InitSetup) WorkflowFile() string {
	if earlier := path.Join(workflowFolder, url.PathEscape(s.Name())+".yaml"); userfile.Exists(filepath.Join(s.root, earlier)) {
		return earlier
	}
	return path.Join(workflowFolder, s.FileName()+".yaml")
}

// FileName is Name for files and for the keys of caches. Two folders get two names.
func (s *InitSetup) FileName() string {
	return url.PathEscape(strings.NewReplacer("/", "_", "_", "__").Replace(s.Name()))
}

// WriteWorkflow writes or updates the GitHub workflow. It writes nothing if the user has edited that file, or runs vmreplay in
// a workflow of their own, because a second workflow would run every check twice. It then sets OwnWorkflow.
func (s *InitSetup) WriteWorkflow() error {
	file := filepath.Join(s.root, s.WorkflowFile())
	if _, err := os.Lstat(file); err != nil {
		s.OwnWorkflow = s.handWrittenWorkflow()
	}
	if s.OwnWorkflow != "" {
		return nil
	}
	written, err := generated.Write(file, []byte(s.fill(workflowText)))
	if err != nil {
		return fmt.Errorf("cannot write the workflow %s: %w", file, err)
	}
	if !written {
		s.OwnWorkflow = s.WorkflowFile()
	}
	return nil
}

// handWrittenWorkflow returns a workflow that mentions vmreplay and that init has not generated, or "".
func (s *InitSetup) handWrittenWorkflow() string {
	entries, _ := os.ReadDir(filepath.Join(s.root, workflowFolder)) // a missing folder has no workflows
	for _, entry := range entries {
		name := path.Join(workflowFolder, entry.Name())
		text, _ := os.ReadFile(filepath.Join(s.root, name)) // an unreadable file mentions nothing
		author, _ := generated.AuthorOf(filepath.Join(s.root, name))
		if author == generated.HandWritten && bytes.Contains(text, []byte("vmreplay")) {
			return name
		}
	}
	return ""
}
