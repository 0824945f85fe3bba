import { type DesignAxes, designAxes } from '@quorate/protocol-api'
import { useEffect, useState } from 'preact/hooks'
import { errorText } from '../error-text.ts'
import { LoadingScreen } from '../page/loading-screen.tsx'
import { lightLoadSettings } from '../page/scenario/light-load.ts'
import { Top } from '../page/top.tsx'
import { listedProtocol } from '../state/catalogue.ts'
import { writeAddress } from '../state/page-address.ts'
import { showError } from '../ui/notice.ts'
import './map.css'
import type { MapEntry } from './map-entry.ts'

type Axis = keyof DesignAxes
const axes = Object.keys(designAxes) as Axis[]

/** The axes, and the title of the chosen entry. */
interface MapView {
  readonly down: Axis
  readonly across: Axis
  readonly title?: string
}

/** The catalogue and real systems, placed by any two of the five design axes. */
export default function MapScreen() {
  const [entries, setEntries] = useState<readonly MapEntry[]>([])
  const [view, setView] = useState<MapView>(
    history.state?.map ?? { down: 'agreement', across: 'vote' },
  )
  const change = (changed: Partial<MapView>) => {
    const map = { ...view, ...changed }
    // The browser's history keeps the view for Back and for a reload.
    history.replaceState({ map }, '')
    setView(map)
  }
  const { down, across } = view
  const chosen = entries.find(({ title }) => title === view.title)
  const choose = ({ title }: MapEntry) => change({ title })
  useEffect(() => {
    fetch('map.json')
      .then((response) => response.json())
      .then(setEntries, (error) => showError(`The map could not be loaded: ${errorText(error)}`))
  }, [])
  if (entries.length === 0) return <LoadingScreen screen="Map" />
  return (
    <>
      <Top screen="Map" />
      <main class="map">
        <section aria-labelledby="map-title">
          <h2 id="map-title">A map of the field</h2>
          <p class="axes">
            <AxisChoice
              label="Rows"
              axis={down}
              onChoose={(axis) => change({ down: axis, across: axis === across ? down : across })}
            />
            <AxisChoice
              label="Columns"
              axis={across}
              onChoose={(axis) => change({ down: axis === down ? across : down, across: axis })}
            />
          </p>
          <Grid {...{ entries, down, across, chosen, choose }} />
        </section>
        <Details entry={chosen} entries={entries} />
      </main>
    </>
  )
}

function AxisChoice({
  label,
  axis,
  onChoose,
}: {
  readonly label: string
  readonly axis: Axis
  readonly onChoose: (axis: Axis) => void
}) {
  return (
    <label>
      {label}:{' '}
      <select value={axis} onChange={({ currentTarget }) => onChoose(currentTarget.value as Axis)}>
        {axes.map((one) => (
          <option key={one} value={one}>
            {designAxes[one].question}
          </option>
        ))}
      </select>
    </label>
  )
}

interface GridProps {
  readonly entries: readonly MapEntry[]
  readonly down: Axis
  readonly across: Axis
  readonly chosen: MapEntry | undefined
  readonly choose: (entry: MapEntry) => void
}

function Grid({ entries, down, across, chosen, choose }: GridProps) {
  const columns = designAxes[across].answers
  const button = (entry: MapEntry) => (
    <button
      key={entry.title}
      type="button"
      class={`${entry.source ? 'system' : 'protocol'} ${entry.protocol === chosen?.protocol ? 'related' : ''}`}
      aria-pressed={entry === chosen}
      onClick={() => choose(entry)}
    >
      {entry.title}
    </button>
  )
  return (
    <table>
      <thead>
        <tr>
          <td />
          {columns.map((answer) => (
            <th key={answer} scope="col">
              {answer}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {designAxes[down].answers.map((row) => (
          <tr key={row}>
            <th scope="row">{row}</th>
            {columns.map((column) => (
              <td key={column} data-column={column}>
                {entries
                  .filter((one) => one.axes[down] === row && one.axes[across] === column)
                  .map(button)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Details({
  entry,
  entries,
}: {
  readonly entry: MapEntry | undefined
  readonly entries: readonly MapEntry[]
}) {
  if (entry === undefined) {
    return (
      <aside class="empty" aria-live="polite">
        <p>
          Every consensus protocol answers five questions. Boxes are the protocols that run here,
          and plain names are real systems. Choose one to see its answers.
        </p>
      </aside>
    )
  }
  const { title, axes: answers, text, protocol, source } = entry
  const nearest = entries.find((one) => one.protocol === protocol && !one.source)
  const settings = lightLoadSettings(protocol, listedProtocol(protocol)?.shape ?? 'none')
  return (
    <aside aria-live="polite">
      <h2>{title}</h2>
      <p>{source ? `Nearest to ${nearest?.title}. ${text}` : text}</p>
      <dl>
        {axes.map((axis) => (
          <div key={axis}>
            <dt>{designAxes[axis].question}</dt>
            <dd>{answers[axis]}</dd>
          </div>
        ))}
      </dl>
      <p class="links">
        <a href={writeAddress({ settings: [['protocol', protocol], ...settings] })}>
          Run {nearest?.title} in the lab
        </a>
        {source && (
          <a href={source} target="_blank" rel="noreferrer">
            Source
          </a>
        )}
      </p>
    </aside>
  )
}
