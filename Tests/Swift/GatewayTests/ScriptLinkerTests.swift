import Testing

@testable import Gateway

@Suite struct ScriptLinkerTests {
    private func link(_ main: String) throws(WebSourceError) -> String {
        let sources = [
            "/js/main.js": main, "/js/a.js": "// A comment.\nexport const a = 1;",
            "/js/views/b.js": "import { a } from \"../a.js\";\nexport function b() {\n  a;\n}",
            "/js/unused.js": "unused();",
        ]
        return try ScriptLinker.link("/js/main.js", sources: sources.mapValues { Array($0.utf8) })
    }

    @Test func `comments with types are left out, and the code beside them stays`() throws {
        let script = try link("/** One. */\n/**\n * Two.\n */\n/** @type {A} */ (a).b();")
        #expect(script.contains("=> {\n/** @type {A} */ (a).b();\nreturn"))
    }

    @Test func `each module runs once and after its imports`() throws {
        let script = try link(
            "import * as view from \"./views/b.js\";\nimport { a } from \"./a.js\";")
        #expect(
            script == """
                const $modules = {};
                $modules["/js/a.js"] = (() => {
                const a = 1;
                return { a };
                })();
                $modules["/js/views/b.js"] = (() => {
                const { a } = $modules["/js/a.js"];
                function b() {
                a;
                }
                return { b };
                })();
                $modules["/js/main.js"] = (() => {
                const view = $modules["/js/views/b.js"];
                const { a } = $modules["/js/a.js"];
                return {  };
                })();

                """)
    }

    @Test(arguments: [
        (#"import { a } from "./none.js";"#, "/js/none.js: no such file"),
        (#"import { a } from "./main.js";"#, "/js/main.js: circular import"),
        (#"import { a, c } from "./a.js";"#, "/js/a.js does not export c"),
        (#"import { a as c } from "./a.js";"#, "unsupported import"),
        (#"import a from "./a.js";"#, "unsupported import"), ("import {", "unsupported import"),
        ("export let a = 1;", "unsupported export"), ("export default 1;", "unsupported export"),
        ("export const { a } = b;", "unsupported export"),
    ])
    func `a module that cannot be linked is refused with the reason`(line: String, reason: String) {
        let error = #expect(throws: WebSourceError.self) { try link(line) }
        #expect(error?.description.contains(reason) == true)
    }
}
