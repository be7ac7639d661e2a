// Package page writes results and records as one self-contained HTML page that needs no network. The summary, the matrix and
// the findings of a search are plain HTML. The records are embedded in compressed form, and the page's script unpacks and
// draws the one that the user opens.
//
// Text from a run is never interpreted as markup: html/template escapes the static part, the script
// creates only text nodes from it, and the Content Security Policy blocks every other script.
package page
