/** A run may break an assumption without needing to, so each fault is removed in turn to see whether the violation stays. */

/** Returns the run without some fault, or undefined if that run does not violate the property. */
export type Removal<Run> = (run: Run) => Run | undefined

/** The assumptions that are still broken after every removal that keeps the violation. */
export function neededIn<Run>(
  whole: Run,
  removals: readonly Removal<Run>[],
  brokenBy: (run: Run) => string[],
): string[] {
  let run = whole
  for (const remove of removals) if (brokenBy(run).length > 0) run = remove(run) ?? run
  return brokenBy(run)
}
