import type { RecordedChange } from '@quorate/lab-recorder'

/** The fields that a step changed, under their names in the protocol's source. */
export default function RawState({ changes }: { readonly changes: readonly RecordedChange[] }) {
  if (changes.length === 0) return <p class="key">This step changed no field.</p>
  return (
    <table class="changes raw">
      <tbody>
        {changes.map(({ field, before, after }, row) => (
          <tr key={row}>
            <th scope="row">{field}</th>
            <td>
              <Change before={before} after={after} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Change({ before, after }: Omit<RecordedChange, 'field'>) {
  if (before === '' || after === '')
    return (
      <>
        {before === '' ? 'gains' : 'loses'} <b>{before + after}</b>
      </>
    )
  return (
    <>
      {before} <span aria-hidden="true">→</span>
      <span class="unseen">to</span> <b>{after}</b>
    </>
  )
}
