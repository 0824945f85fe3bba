import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative, sep } from 'node:path'
import {
  Application,
  Comment,
  type Context,
  Converter,
  DeclarationReflection,
  type ProjectReflection,
  ReflectionKind,
  TSConfigReader,
  type TypeDocOptions,
} from 'typedoc'
import type { PluginOptions } from 'typedoc-plugin-markdown'
import { entryPoints } from '../entry-points.js'

const root = join(import.meta.dirname, '../..')

/** `quorate` has too many names for one page. These get their own, by the files that declare them. */
const partsOfMain = [
  {
    name: 'declarations',
    files: /contract\/protocol\.ts|define-protocol\/(?!display-name)/,
    about: 'What a protocol declares about itself.',
  },
  { name: 'chains', files: /user-chains\//, about: 'The rules of a blockchain.' },
  {
    name: 'properties',
    files: /contract\/(check|goal|trigger)/,
    about: 'Properties, checkers and worlds.',
  },
  {
    name: 'presentation',
    files: /contract\/(presentation|caption)/,
    about: 'How the lab draws a protocol.',
  },
  {
    name: 'schemas',
    files: /contract\/schema\//,
    about: 'The types of messages, records and state.',
  },
  {
    name: 'nodes',
    files: /(primitives|contract)\//,
    about: 'A protocol’s class, and the host that runs it.',
  },
]

const options: TypeDocOptions & PluginOptions = {
  entryPoints: entryPoints.map(({ source }) => join(root, 'packages', source)),
  tsconfig: join(root, 'packages/public-api/tsconfig.declarations.json'),
  plugin: [import.meta.resolve('typedoc-plugin-markdown')],
  // tsc checks the types.
  skipErrorChecking: true,
  logLevel: 'Error',
  readme: 'none',
  excludeInternal: true,
  excludeProtected: true,
  excludeExternals: true,
  disableSources: true,
  validation: false,
  router: 'module',
  flattenOutputFiles: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  expandParameters: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  propertyMembersFormat: 'table',
  tableColumnSettings: {
    hideInherited: true,
    hideModifiers: true,
    hideOverrides: true,
    hideSources: true,
  },
}

/**
 * The pages of the API reference, by file name.
 * @throws Error if a public name has no TSDoc comment
 */
export async function apiPages(): Promise<Map<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-reference-'))
  try {
    const app = await Application.bootstrapWithPlugins({ ...options, out: folder }, [
      new TSConfigReader(),
    ])
    app.converter.on(Converter.EVENT_RESOLVE_BEGIN, splitMain)
    const project = await app.convert()
    if (!project) throw new Error('TypeDoc could not read the sources')
    checkDocumented(project)
    await app.generateOutputs(project)
    return new Map(
      readdirSync(folder)
        // docs/reference/api.md is the index.
        .filter((name) => name !== 'README.md')
        .map((name) => [
          name,
          withRealAnchors(readFileSync(join(folder, name), 'utf8')).replace(
            partName,
            'quorate: $1',
          ),
        ]),
    )
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** The name of a part of `quorate` where it is not in a path. */
const partName = new RegExp(
  `quorate\\.(${partsOfMain.map(({ name }) => name).join('|')})(?!\\.md)`,
  'g',
)

function splitMain(context: Context): void {
  const { project } = context
  const main = project.getChildByName('quorate') as DeclarationReflection
  for (const { name, files, about } of partsOfMain) {
    const part = new DeclarationReflection(`quorate.${name}`, ReflectionKind.Module, project)
    part.comment = new Comment([{ kind: 'text', text: `${about} Import these from \`quorate\`.` }])
    project.registerReflection(part, undefined, undefined)
    project.addChild(part)
    const isInPart = (child: DeclarationReflection) => files.test(fileOf(child, context))
    for (const child of main.children?.filter(isInPart) ?? []) {
      main.removeChild(child)
      child.parent = part
      part.addChild(child)
    }
  }
}

/** The file that declares a name. It is relative to the repository, whose own path must not match a part. */
function fileOf(name: DeclarationReflection, context: Context): string {
  const source = context.getSymbolFromReflection(name)?.declarations?.[0]?.getSourceFile()
  return source ? relative(root, source.fileName).replaceAll(sep, '/') : ''
}

/**
 * TypeDoc may number a heading's anchor although no other heading has its text, as for `ExplorationResult`
 * beside `Exploration.result`. Markdown renderers number only repeated headings.
 */
function withRealAnchors(page: string): string {
  return page.replace(/\(#(\w+)-1\)/g, (link, name: string) => {
    const headings = page.match(new RegExp(`^#+ ~*${name}\\b`, 'gim')) ?? []
    return headings.length === 1 ? `(#${name})` : link
  })
}

function checkDocumented(project: ProjectReflection): void {
  const names = (project.children ?? []).flatMap((module) => module.children ?? [])
  const undocumented = names.filter(
    (one) => !(one.isReference() || one.hasComment() || one.signatures?.[0]?.hasComment()),
  )
  if (undocumented.length === 0) return
  const list = undocumented.map((one) => one.getFullName()).join(', ')
  throw new Error(`these public names have no TSDoc comment: ${list}`)
}
