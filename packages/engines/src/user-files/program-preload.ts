/** Node.js imports this before a node of `quorate test`, so that the program loads like any other file of the user's. */
import { pathToFileURL } from 'node:url'
import { isLibraryFile } from './library-name.ts'
import { addModuleHooks } from './module-hooks.ts'

addModuleHooks({ kind: 'program' }, (path) => !isLibraryFile(pathToFileURL(path)))
