// What the hosts tell `quorate test` through their logs.

/** A search is inconclusive unless each of these has happened in some seed. */
const cases = [
  'the machine switches to version 2',
  'version 2 is rolled back',
  'keepThisState() is called on a healthy cluster',
  'keepThisState() repairs a replica',
  'a backup is restored by the documented steps',
  'a backup is restored on every machine',
  'a backup is restored on the first machine of a new cluster',
  'a backup is restored beside the running cluster',
  'a restored directory is refused',
  'a command that was changed in place is refused',
  'a replica with another result is stopped',
  'a replica with a class instance is stopped',
  'a replica with another initial state is stopped',
  'a replica answers between its divergence and its next comparison',
  'two replicas that differ find no majority',
  'a replica installs a snapshot from its leader',
  'a command is deferred behind a walk',
] as const

export type Case = (typeof cases)[number]

export function declareCases(): void {
  for (const name of cases) console.error(`[quorate] sometimes false ${name}`)
}

export const reachedLine = (name: Case) => `[quorate] sometimes true ${name}`

export function reached(name: Case): void {
  console.error(reachedLine(name))
}

/** @param violation what is wrong, if the property does not hold. That ends the run. */
export function check(property: string, violation: string | false | undefined): void {
  if (violation) log(violation)
  console.error(`[quorate] always ${!violation} ${property}`)
}

export function holds(property: string): void {
  check(property, undefined)
}

/** Lets the search aim its faults at the leader. */
export function leads(term: number): void {
  console.error(`[quorate] leader ${term}`)
}

/** A line for whoever reads the log of a failed seed. */
export function log(text: string): void {
  console.error(`${new Date().toISOString().slice(14, -1)} ${text}`)
}
