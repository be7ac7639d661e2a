// The source files of the coverage are embedded in compressed form, and drawn when they are opened.
// A file is a list of lines, and a line a list of [state, text] segments.
let sources = null;

// drawSource fills the box of an opened file once, and scrolls it to the first line that did not run.
function drawSource(details) {
  const box = details.querySelector('.code');
  if (!box) return Promise.resolve();
  sources ||= unpack(byID('sources'));
  box.drawn ||= sources.then((files) => {
    const inner = el('div');
    files[box.dataset.file].forEach((segments, i) => {
      const missed = segments.some(([state]) => state === 'missed');
      inner.append(el('div', { class: `line${missed ? ' has-missed' : ''}` },
        el('span', { class: 'n' }, `${missed ? '✕ ' : ''}${i + 1}`),
        el('span', {}, segments.map(([state, text]) => (state ? el('span', { class: state }, text) : text)))));
    });
    box.append(inner);
    scrollToLine(box, inner.querySelector('.has-missed'));
  });
  return box.drawn;
}

function scrollToLine(box, line) {
  if (line) box.scrollTop = line.offsetTop - box.clientHeight / 3;
}

// markSourceLine marks a line of an opened file, and scrolls to it.
async function markSourceLine(details, number) {
  await drawSource(details);
  const box = details.querySelector('.code'), line = box?.querySelectorAll('.line')[number - 1];
  box?.querySelector('.marked')?.classList.remove('marked');
  line?.classList.add('marked');
  scrollToLine(box, line);
}

for (const details of document.querySelectorAll('.source')) details.addEventListener('toggle', () => drawSource(details));
