/** The conditions of `--conditions`, which choose among the targets of `imports` and `exports` in a `package.json`. */

/** @returns undefined if the options of Node.js give none */
export function conditionsIn(options: readonly string[], nodeOptions = ''): string[] | undefined {
  const text = [nodeOptions, ...options].join(' ').replaceAll('"', '')
  const matches = [...text.matchAll(/(?:^|\s)(?:--conditions[=\s]|-C\s)\s*(\S+)/g)]
  const names = matches.map(([, name = '']) => name)
  return names.length > 0 ? names : undefined
}

/** The conditions with which this process runs. */
export const ownConditions = conditionsIn(process.execArgv, process.env.NODE_OPTIONS)
