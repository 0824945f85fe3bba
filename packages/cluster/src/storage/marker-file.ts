import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { syncDirectoryNow } from './directory-sync.ts'

/**
 * Durably creates a file whose existence records why a node has stopped. It blocks, so that the node handles no other
 * event first.
 * @param text for the operator; no program reads it
 */
export function writeMarkerFile(path: string, text = ''): void {
  writeFileSync(path, text, { flush: true })
  syncDirectoryNow(dirname(path))
}

/** Writes the marker for the error that stops a node. The node must stop even if its disk is full, so this never throws. */
export function afterMarking(error: Error, mark: () => void): Error {
  try {
    mark()
  } catch (cause) {
    error.cause = cause
  }
  return error
}
