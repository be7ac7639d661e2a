package scenario

import "io/fs"

// LoadTree reads the scenario in the file root, or all scenarios below the directory root.
func LoadTree(fsys fs.FS, root string, fixtures fs.FS, cat Catalog) ([]*Scenario, error) {
	sources, err := find(fsys, root, func(string) fs.FS { return fixtures })
	if err != nil {
		return nil, err
	}
	return LoadAll(sources, cat)
}
