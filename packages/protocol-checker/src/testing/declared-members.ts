import type { ProtocolDeclaration } from 'quorate'
import { limitFor } from './declared-model.ts'
import type { Declaration, DeclaredRole } from './random-declaration.ts'

/** The members with which a probe states its system model in `defineProtocol`. */
export function declaredMembers(
  declaration: Declaration,
): Omit<ProtocolDeclaration, 'name' | 'shape' | 'node'> {
  const { family, channels, synchrony, messagesSurviveSender, clocks } = declaration
  const { takesDelayBound, longestOutageMicros, recoveryMicros, omitsDefaults } = declaration
  return {
    family,
    ...(!(omitsDefaults && channels === 'lossy') && { channels }),
    ...(!(omitsDefaults && synchrony === 'partially synchronous') && { synchrony }),
    ...(!(omitsDefaults && !messagesSurviveSender) && { messagesSurviveSender }),
    ...(clocks && { clocks }),
    ...(takesDelayBound && {
      defaultParameters: (_nodes: number, delayBoundMicros: number) => ({ delayBoundMicros }),
    }),
    ...(longestOutageMicros !== undefined && { longestOutageMicros: () => longestOutageMicros }),
    ...(recoveryMicros !== undefined && { recoveryMicros: () => recoveryMicros }),
    ...nodeMembers(declaration),
  }
}

function nodeMembers({ family, nodes, loweredMaxFaulty, omitsDefaults }: Declaration) {
  if ('roles' in nodes) {
    const roles = nodes.roles.map((role) => [role.name, roleFields(role, omitsDefaults)] as const)
    return { roles: Object.fromEntries(roles) }
  }
  const { maxFaulty, crashes, defaultNodes, minNodes } = nodes
  const maximumFaulty = (size: number) => limitFor(maxFaulty, size)
  return {
    ...(!(omitsDefaults && crashes === 'recover') && { crashes }),
    ...(defaultNodes !== undefined && { defaultNodes }),
    ...(minNodes !== undefined && { minNodes }),
    ...(!(omitsDefaults && family === 'crash' && maxFaulty === 'minority') && {
      resilience: { bound: `f ≤ ${maxFaulty}`, maximumFaulty },
    }),
    ...(loweredMaxFaulty !== undefined && {
      brokenByFaulty: ({ length }: readonly number[]) =>
        length > loweredMaxFaulty ? `at most ${loweredMaxFaulty} nodes are faulty` : undefined,
    }),
  }
}

function roleFields(
  { counts, crashes, maxFaulty, commands }: DeclaredRole,
  omitsDefaults: boolean,
) {
  const count = counts.length === 1 ? (counts[0] as number) : counts
  return {
    ...(!(omitsDefaults && count === 1) && { count }),
    ...(!(omitsDefaults && crashes === 'recover') && { crashes }),
    ...(!(omitsDefaults && maxFaulty === 0) && {
      maxFaulty: maxFaulty === 'minority' ? (size: number) => limitFor(maxFaulty, size) : maxFaulty,
    }),
    ...(commands.length > 0 && { commands }),
  }
}
