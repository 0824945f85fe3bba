import type { RecordedVerdict } from '@quorate/lab-recorder'

/** A tick means held, a dotted ring means undecided, and a boxed cross means violated. */
export function VerdictMark({
  status,
}: {
  readonly status: RecordedVerdict['status'] | 'not exercised'
}) {
  if (status === 'held')
    return (
      <svg aria-hidden="true" class="verdict" viewBox="0 0 16 16">
        <path d="M2.5 8.5l3.8 3.8 7.2-8.6" />
      </svg>
    )
  if (status === 'violated')
    return (
      <svg aria-hidden="true" class="verdict violated" viewBox="0 0 16 16">
        <rect x="1" y="1" width="14" height="14" rx="2" />
        <path d="M5 5l6 6M11 5l-6 6" />
      </svg>
    )
  return (
    <svg aria-hidden="true" class="verdict open" viewBox="0 0 16 16">
      <circle cx="8" cy="8" r="6" stroke-dasharray="2.2 2.51" />
    </svg>
  )
}
