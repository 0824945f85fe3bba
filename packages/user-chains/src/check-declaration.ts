import { checkDeclared, type JsonShape } from '@quorate/primitives/json-shape'
import { checkValuesToTry } from '@quorate/protocol-api/contract/parameters'
import { type ChainDeclaration, protocolMembers } from './declaration.ts'
import { checkStateRules } from './state/check-state-rules.ts'

const functions = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [name, { type: 'function' }]))
const objectOf = (properties: { [name: string]: JsonShape }, required?: string[]): JsonShape => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...(required && { required }),
})
const [number, text] = [{ type: 'number' }, { type: 'string' }]
const parameterFields = {
  what: text,
  unit: text,
  initial: number,
  minimum: number,
  maximum: number,
}

const declarationShape = objectOf(
  {
    name: text,
    intervalMs: { ...number, minimum: 10, maximum: 86_400_000 },
    ...functions('difficulty', 'signAtMs', 'uncles', 'valid', 'head', 'final', 'reward'),
    ...functions('apply', 'applyReward'),
    state: {},
    transactions: {},
    invariants: {
      type: 'array',
      items: objectOf({ property: text, ...functions('holds') }, ['property', 'holds']),
    },
    parameters: {
      type: 'object',
      additionalProperties: objectOf(
        { ...parameterFields, valuesToTry: {} },
        Object.keys(parameterFields),
      ),
    },
    policies: {
      type: 'object',
      additionalProperties: objectOf(functions('act', 'timeMs', 'uncles')),
    },
    ...Object.fromEntries(protocolMembers.map((member) => [member, {}])),
  },
  ['name'],
)

const builtInAttack = /^(cheating|selfish-mining|silent|delayed|twins|corrupting|lying)$/

export function checkDeclaration(chain: ChainDeclaration): void {
  checkDeclared(chain, declarationShape, 'the chain')
  checkValuesToTry(chain.parameters ?? {})
  checkStateRules(chain)
  const policies = Object.keys(chain.policies ?? {})
  if (chain.signAtMs && policies.length > 0)
    throw new RangeError('policies are ways to mine, but signAtMs makes this a signed chain')
  const wrong = policies.find(
    (name) => !/^[a-z][a-zA-Z0-9-]*$/.test(name) || builtInAttack.test(name),
  )
  if (wrong !== undefined)
    throw new RangeError(`the policy '${wrong}' needs another name, such as my-policy`)
}
