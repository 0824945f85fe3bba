import type { Declaration } from './random-declaration.ts'

/** The user's settings, as options of `check`. The simulations of a check take them under the same names. */
export function userSettings({ userNodes, userBatchSize }: Declaration) {
  const parameters: { [name: string]: number } =
    userBatchSize === undefined ? {} : { batchSize: userBatchSize }
  return { parameters, seed: 1, ...(userNodes !== undefined && { nodes: userNodes }) }
}
