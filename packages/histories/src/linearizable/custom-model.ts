import { existsSync } from 'node:fs'
import { UsageError } from '@quorate/primitives/usage-error'
import type { ModelDefinition } from '@quorate/properties/linearizability'
import { importFile } from '@quorate/user-code/loader/import-file'
import { loadErrorText } from '@quorate/user-code/loader/load-error'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import type { OwnCommand } from '../readers/modelled-history.ts'

export type CustomModel = ModelDefinition<unknown, OwnCommand, unknown>

const example = 'export default { initial: 0, step: (state, command, result, impossible) => ... }'

/**
 * Returns the path of a model's file.
 * @throws UsageError if there is no such file
 */
export function existingModel(path: string): string {
  if (existsSync(path)) return path
  throw new UsageError(
    `--model is '${path}': it must be register, kv, or a file such as model.ts that exports a model; there is no such file`,
  )
}

/**
 * The model that a module defines, as its default export or as `model`.
 * @throws UsageError if it exports none
 */
export async function loadCustomModel(path: string): Promise<CustomModel> {
  let exported: { readonly default?: unknown; readonly model?: unknown }
  try {
    exported = await importFile(path)
  } catch (error) {
    if (isCodeStopped(error)) throw error
    throw new UsageError(`--model ${path} cannot be loaded: ${loadErrorText(error)}`)
  }
  const model = exported.default ?? exported.model
  if (isDefinition(model)) return model
  throw new UsageError(`--model ${path} exports no model; expected ${example}`)
}

function isDefinition(value: unknown): value is CustomModel {
  const fields = fieldsOf(value)
  const isFunction = (field: unknown) => field === undefined || typeof field === 'function'
  return (
    fields.initial !== undefined &&
    typeof fields.step === 'function' &&
    isFunction(fields.partition) &&
    isFunction(fields.describe)
  )
}

function fieldsOf(value: unknown): { readonly [name: string]: unknown } {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}
