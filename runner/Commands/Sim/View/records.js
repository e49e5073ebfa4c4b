// The panel of a test with real processes that shows the records of each partition at the end of the run.
// A record leads to its way in the story.

function fillRecords(app, place) {
    const rows = new Map();
    for (const record of app.recording.run.records) {
        rows.set(record.partition, [...rows.get(record.partition) ?? [], record]);
    }
    const known = new Set(app.story.lines.flatMap(line => [line.record, line.written]));
    const chip = ({ place: at, label, text, isBlamed }) => element(
        'button',
        { type: 'button', class: isBlamed ? 'record blamed' : 'record', title: text,
            click: () => known.has(at) && app.story.list(at) },
        element('b', {}, label), ` ${text}`);
    place.append(element('h2', {}, 'The records at the end'), ...[...rows].map(([name, records]) =>
        element('div', { class: 'partition' },
            element('b', {}, name), element('span', {}, records.map(chip)))));
    place.hidden = false;
    place.querySelectorAll('.blamed').forEach(it => it.scrollIntoView({ block: 'nearest', inline: 'center' }));
}
