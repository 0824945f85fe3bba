/** What the reader has achieved in the sandbox. The tab keeps it through a reload, and from one page to the next. */
export interface Progress {
  /** The reader's own run, as the fragment of a link. */
  readonly fragment: string
  /** Indexes into `challenges`. */
  readonly solved: readonly number[]
  /** How many of the controls have appeared. */
  readonly offered: number
}

const key = 'quorate.sandbox'

export function loadProgress(): Progress | undefined {
  try {
    const { fragment, solved, offered } = JSON.parse(sessionStorage.getItem(key) ?? '{}')
    if (typeof fragment === 'string' && Array.isArray(solved) && Number.isInteger(offered))
      return { fragment, solved, offered }
  } catch {
    // The browser may forbid storage. The address and the history still have the run.
  }
  return undefined
}

export function saveProgress(progress: Progress): void {
  try {
    sessionStorage.setItem(key, JSON.stringify(progress))
  } catch {
    // As above.
  }
}
