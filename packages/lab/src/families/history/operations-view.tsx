import { useLayoutEffect, useRef } from 'preact/hooks'
import type { FamilyProps } from '../playback.ts'
import '../family.css'
import './history.css'

/** The height of a step, in pixels. */
const stepHeight = 26

/** A history: a lane for each process, time downwards, and a bar from each call to its response. */
export default function OperationsView({ playback }: FamilyProps) {
  const { family, endMicros } = playback.recording.value
  const { processes = [], operations = [] } = family.history ?? {}
  const now = playback.cursorMicros.value
  const cursor = useRef<HTMLDivElement>(null)
  const pixels = (micros: number) => `${(micros / 1e6) * stepHeight}px`
  useLayoutEffect(() => {
    cursor.current?.scrollIntoView({ block: 'nearest' })
  }, [now])
  useLayoutEffect(() => {
    cursor.current?.parentElement
      ?.querySelector('.unplaced')
      ?.scrollIntoView({ block: 'nearest', inline: 'nearest' })
  }, [])
  return (
    <div class="family operations">
      {processes.map((name, lane) => (
        <div key={name} class="process">
          <h2>process {name}</h2>
          <ul style={{ height: pixels(endMicros) }}>
            {operations
              .filter(({ process }) => process === lane)
              .map(({ text, callMicros, returnMicros, number, isUnplaced }) => (
                <li
                  key={callMicros}
                  title={text}
                  class={`${isUnplaced ? 'unplaced' : ''} ${returnMicros === undefined ? 'open' : ''} ${callMicros > now ? 'later' : ''}`}
                  style={{
                    top: pixels(callMicros),
                    height: pixels((returnMicros ?? endMicros) - callMicros),
                  }}
                >
                  <span>
                    <b>{isUnplaced ? '×' : number}</b> {text}
                  </span>
                </li>
              ))}
          </ul>
        </div>
      ))}
      <div class="now" ref={cursor} style={{ translate: `0 ${pixels(now)}` }} />
    </div>
  )
}
