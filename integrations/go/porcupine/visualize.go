package porcupine

import (
	"bytes"
	"errors"
	"fmt"
	"html/template"
	"io"
	"os"
	"regexp"
	"sort"
	"time"
)

// Annotation is a note on a moment or a period of a history, such as a fault. The page lists annotations in a table.
type Annotation struct {
	// ClientId says whom the note is about, unless Tag does.
	ClientId int
	Tag      string
	// End may be omitted for a moment.
	Start, End           int64
	Description, Details string
	// TextColor and BackgroundColor are optional CSS colors, such as "red", "#fde" or "rgb(255, 0, 0)".
	TextColor, BackgroundColor string
	_                          struct{}
}

// AddAnnotations adds notes to the page of this history.
func (li *LinearizationInfo) AddAnnotations(annotations []Annotation) {
	known := len(li.annotations)
	li.annotations = append(li.annotations[:known:known], annotations...)
}

// If the check had a timeout: how much longer the search for the page may take, and then the page itself.
const (
	extraSearchTime = 2 * time.Second
	pageTime        = 20 * time.Second
)

// Visualize writes Causet's HTML page of a checked history: the counterexamples, and a timeline with the order and the
// states. It checks the history again, now with the descriptions of this model.
func Visualize(model Model, info LinearizationInfo, output io.Writer) error {
	page, err := render(withDefaults(model), info)
	if err == nil {
		_, err = output.Write(page)
	}
	return err
}

// VisualizePath is [Visualize] to a file.
func VisualizePath(model Model, info LinearizationInfo, path string) error {
	page, err := render(withDefaults(model), info)
	if err != nil {
		return err
	}
	return os.WriteFile(path, page, 0o666)
}

func render(model Model, info LinearizationInfo) ([]byte, error) {
	p := newProblem(model, info.history, func(op Operation) string {
		text := model.DescribeOperation(op.Input, op.Output)
		if metadata := describe(func() string { return model.DescribeOperationMetadata(op.Metadata) }); metadata != "" {
			text += " [" + metadata + "]"
		}
		return text
	})
	page := []byte(`<!doctype html><meta charset="utf-8"><title>causet</title><main><p>The history is empty.</p></main>`)
	if len(p.lines) > 0 {
		var timeout time.Duration
		if info.timeout > 0 {
			p.searchEnd = time.Now().Add(info.timeout).Add(extraSearchTime)
			timeout = time.Until(p.searchEnd.Add(pageTime))
		}
		ctx, cancel := withTimeout(timeout)
		defer cancel()
		found := p.search(ctx, p.lines, "html", nil, func(int) {})
		if found.err != nil {
			return nil, fmt.Errorf("porcupine: %w", found.err)
		}
		page = found.report
	}
	if len(page) == 0 {
		return nil, errors.New("porcupine: there is no page, because a step of the model did not end")
	}
	return annotate(page, info.annotations)
}

var colorSyntax = regexp.MustCompile(`^#?[[:alnum:]]+$|^(rgb|hsl)a?\([[:alnum:] ,.%/]+\)$`)

// color keeps other CSS out of the page. The template's own filter would also refuse rgb().
func color(text string) template.CSS {
	return template.CSS(colorSyntax.FindString(text))
}

var annotationTable = template.Must(template.New("").Funcs(template.FuncMap{"color": color}).Parse(`<section id="annotations">
<h2>Annotations</h2>
<div class="scroll"><table class="rows">
<thead><tr><th>of</th><th class="num">start</th><th class="num">end</th><th>description</th><th>details</th></tr></thead>
{{range .}}<tr><td>{{if .Tag}}{{.Tag}}{{else}}client {{.ClientId}}{{end}}</td><td class="num">{{.Start}}</td>
<td class="num">{{if gt .End .Start}}{{.End}}{{end}}</td>
<td style="{{with color .TextColor}}color:{{.}};{{end}}{{with color .BackgroundColor}}background:{{.}}{{end}}">{{.Description}}</td>
<td>{{.Details}}</td></tr>
{{end}}</table></div>
</section>
`))

func annotate(page []byte, annotations []Annotation) ([]byte, error) {
	if len(annotations) == 0 {
		return page, nil
	}
	before, after, isFound := bytes.Cut(page, []byte("</main>"))
	if !isFound {
		return nil, errors.New("porcupine: the page has no place for annotations")
	}
	sorted := append([]Annotation(nil), annotations...)
	sort.SliceStable(sorted, func(a, b int) bool { return sorted[a].Start < sorted[b].Start })
	var table bytes.Buffer
	err := annotationTable.Execute(&table, sorted)
	return bytes.Join([][]byte{before, table.Bytes(), []byte("</main>"), after}, nil), err
}
