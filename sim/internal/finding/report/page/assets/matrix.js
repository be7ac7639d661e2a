// A MatrixFilter hides the rows of the matrix that do not match its fields. The fields are named as in the URL.
const MATRIX_FIELDS = ['scenario', 'controller', 'variant', 'verdict'];

class MatrixFilter {
  // changed is called when the user edits a field. Only a page with a matrix of several rows has fields.
  constructor(changed) {
    this.root = byID('matrix-filter');
    if (!this.root) return;
    this.root.hidden = false;
    this.root.addEventListener('input', () => { this.apply(); changed(); });
    byID('matrix').addEventListener('click', (e) => this.openCell(e));
  }

  // query returns the name and value of each field that is set.
  query() { return this.root ? MATRIX_FIELDS.map((name) => [name, byID(name).value]).filter(([, value]) => value) : []; }

  // restore sets the fields from the parameters of a URL. A value that this report lacks selects all.
  restore(asked) {
    if (!this.root) return;
    for (const name of MATRIX_FIELDS) {
      const field = byID(name);
      field.value = asked.get(name) || '';
      if (field.selectedIndex < 0) field.value = '';
    }
    this.apply();
  }

  // openCell keeps the filter in the URL of the run that a cell leads to.
  openCell(e) {
    const cell = e.target.closest('a.cell'), isPlainClick = !e.ctrlKey && !e.metaKey && !e.shiftKey;
    if (!cell || !isPlainClick || !this.query().length) return;
    e.preventDefault();
    location.hash = cell.hash + formatQuery(this.query());
  }

  apply() {
    const { scenario = '', controller, variant, verdict } = Object.fromEntries(this.query());
    const name = scenario.trim().toLowerCase();
    let shown = 0, total = 0;
    for (const box of document.querySelectorAll('#matrix .scroll')) {
      const table = box.firstElementChild, [heading, ...variants] = [...table.tHead.rows[0].cells].map((th) => th.textContent);
      const isChosen = (td, i) => (!variant || variants[i] === variant) && td.querySelector(verdict ? `.cell.${verdict}` : '.cell');
      const rows = [...table.tBodies[0].rows];
      for (const row of rows) {
        const [th, ...cells] = row.cells, isOtherController = controller && heading !== controller;
        row.hidden = isOtherController || !th.textContent.toLowerCase().includes(name) || !cells.some(isChosen);
      }
      const left = rows.filter((row) => !row.hidden).length;
      box.hidden = left === 0;
      shown += left;
      total += rows.length;
    }
    byID('matrix-count').textContent = shown === total ? counted(total, 'scenario') : `${shown} of ${counted(total, 'scenario')}`;
  }
}
