import type { TextRewrite } from '../rewrite.ts'

/** Errors as editors, browsers and debug pages show them, each with its printed form. A row keeps the number of lines. */
export const DISPLAYS: readonly TextRewrite[] = [
  // The Error List of Visual Studio
  {
    pattern: /^Error(?: \(active\))?\t([A-Z]{1,8}\d{3,5})\t([^\t\n]+)\t[^\t\n]*\t([^\t\n]+)\t(\d+).*/gm,
    to: '$3($4,1): error $1: $2',
    example: 'Error\tCS0103\tThe name does not exist\tShop\tC:\\shop\\Cart.cs\t12',
  },
  {
    pattern: /^Error(?: \(active\))?\t([A-Z]{1,8}\d{3,5})\t([^\t\n]+).*/gm,
    to: 'project(1,1): error $1: $2',
    example: 'Error\tNU1101\tUnable to find package Shop\tShop',
  },
  // Buttons that are copied with a message of Chrome or VS Code
  {
    pattern:
      /(?:Understand this (?:error|warning)(?:AI)?| Error Component Stack|rustcClick for full compiler diagnostic)$/gm,
    to: '',
    example: 'Failed to fetchUnderstand this error',
  },
  // The place before a message of Chrome. The first frame of a stack is more exact.
  {
    pattern: /^[^\s:]{1,200}:\d{1,7} +(?=Uncaught .*\n[ \t]+\S)/gm,
    to: '',
    example: 'app.js:43 Uncaught TypeError: pay is not a function\n    at cart.js:2:5',
  },
  // Frames and places of Firefox and Safari
  {
    pattern: /^[ \t]{0,8}([\w$./<]{0,200})@((?:https?|webpack|file):\/\/\S{1,600}:\d{1,7})$/gm,
    to: '    at $1 ($2)',
    example: 'render@https://shop.example/app.js:2:5',
  },
  {
    pattern: /^[ \t]{1,8}(?!at )([\w$<>/.]{1,200}) ((?:https?|webpack|file):\/\/\S{1,600}:\d{1,7})$/gm,
    to: '    at $1 ($2)',
    example: '    render https://shop.example/app.js:2',
  },
  {
    pattern:
      /^((?:Uncaught )?(?:Type|Reference|Syntax|Range)Error: .{1,600})(?<! at| in|from|:) ([\w.-]{1,200}\.js:\d{1,7}):\d{1,7}$/gm,
    to: '$2 $1',
    example: 'Uncaught TypeError: pay is not a function app.js:2:5',
  },
  // Debug pages: Django, Rails, Next.js, and the debugger of VS Code
  {
    pattern: /^([A-Z]\w{1,80}) at \/\S{0,300}(\n{1,3})(?=.+\n{1,3}Request Method:)/gm,
    to: '$2$1: ',
    example: 'OperationalError at /cart/\nno such table: cart\nRequest Method: GET',
  },
  {
    pattern: /^([A-Z]\w{0,60}(?:Error|::[\w:]{1,100})) in [A-Z][\w:]{1,100}#\w{1,60}(\n{1,3})(?!Showing )(?=\S)/gm,
    to: '$2$1: ',
    example: "NoMethodError in CartsController#show\nundefined method 'total' for nil",
  },
  {
    pattern: /^(?:Runtime|Console|Recoverable) (\w{1,60}Error)(\n{1,3})(?=\S)/gm,
    to: '$2$1: ',
    example: 'Runtime TypeError\n\npay is not a function',
  },
  {
    pattern: /^Exception has occurred: ([A-Z][\w.]{1,80})\n(?=\S)/gm,
    to: '\n$1: ',
    example: "Exception has occurred: KeyError\n'total'",
  },
  // The frame that Storybook and other users of Clack draw at the left
  { pattern: /^■ {2}(?=\S)/gm, to: 'ERROR ', example: '■  Failed to build the preview' },
  // A minified source line above an exception of Node.js would outweigh it.
  {
    pattern: /(\.[cm]?js:\d{1,7}\n).{301,}(?=\n[ ^]*$)/gm,
    to: '$1',
    example: `/srv/shop/client.js:6\n${'if(!a)throw b;'.repeat(22)}\n^`,
  },
]
