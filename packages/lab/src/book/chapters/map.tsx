import { type DesignAxes, designAxes } from '@quorate/protocol-api'
import { useEffect, useState } from 'preact/hooks'
import { errorText } from '../../error-text.ts'
import type { MapEntry } from '../../map/map-entry.ts'
import { Choice, Controls, Narration, siteRoot } from '../controls.tsx'
import './map.css'

const questions: readonly (readonly [axis: keyof DesignAxes, label: string])[] = [
  ['vote', 'Vote'],
  ['proposer', 'Proposer'],
  ['agreement', 'Agreement'],
  ['evenSplit', 'Split'],
  ['final', 'Final'],
]

function answersText({ title, axes }: MapEntry): string {
  return `${title}. ${questions.map(([axis, label]) => `${label}: ${axes[axis]}.`).join(' ')}`
}

/** Protocols and real systems, grouped by their answer to one question, and coloured by what a vote is. */
export function FieldMap() {
  const [entries, setEntries] = useState<readonly MapEntry[]>([])
  const [failure, setFailure] = useState<string>()
  const [chosen, choose] = useState(2)
  const [title, select] = useState('Bitcoin')
  useEffect(() => {
    fetch(`${siteRoot()}map.json`)
      .then((response) => response.json())
      .then(setEntries, (error) => setFailure(`The map could not be loaded: ${errorText(error)}`))
  }, [])
  const [axis] = questions[chosen] ?? ['vote']
  const selected = entries.find((entry) => entry.title === title)
  const toneOf = (vote: DesignAxes['vote']) =>
    ['t1', 't2', 't5'][designAxes.vote.answers.indexOf(vote)]
  return (
    <>
      <Controls address="map">
        <Choice
          isPrimary
          label="Question"
          options={questions.map(([, label]) => label)}
          chosen={chosen}
          onChoose={choose}
        />
      </Controls>
      <Narration>{selected ? answersText(selected) : failure}</Narration>
      <dl class="field-map" aria-busy={entries.length === 0}>
        {designAxes[axis].answers.map((answer) => (
          <div key={answer}>
            <dt>{answer}</dt>
            <dd>
              {entries
                .filter(({ axes }) => axes[axis] === answer)
                .map((entry) => (
                  <button
                    key={entry.title}
                    type="button"
                    class={`${toneOf(entry.axes.vote)} ${entry.source ? '' : 'is-protocol'}`}
                    aria-pressed={entry === selected}
                    onClick={() => select(entry.title)}
                  >
                    {entry.title}
                  </button>
                ))}
            </dd>
          </div>
        ))}
      </dl>
      <p class="field-map-key">
        A vote is <b class="t1">a member</b>, <b class="t2">stake</b> or <b class="t5">work</b>.
        Boxes are protocols, and plain names are real systems.
      </p>
    </>
  )
}
