/**
 * Node.js imports this before a node of `quorate test`, so that the program loads like any other file of the user's.
 * The query of this module's URL has the loader's settings.
 */
import { pathToFileURL } from 'node:url'
import { useSourceMapsOf } from './build-types.ts'
import { isLibraryFile } from './library-name.ts'
import { addModuleHooks } from './module-hooks.ts'
import { type ProgramScope, programFiles } from './program-files.ts'

const scope: ProgramScope = JSON.parse(new URL(import.meta.url).searchParams.get('scope') ?? '')
const loader = { scope, files: programFiles(scope, useSourceMapsOf) }
addModuleHooks(loader, (path) => !isLibraryFile(pathToFileURL(path)))
