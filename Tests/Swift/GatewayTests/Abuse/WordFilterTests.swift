import Core
import FaultInjection
import Testing

@testable import Gateway

@Suite struct WordFilterTests {
    private let filter: WordFilter

    init() throws {
        filter = try WordFilter(
            list: """
                # Insults
                "Ass", hell; loser  # three on one line
                idiot*
                *crap*
                !scrap*
                go away
                🖕
                \u{200F}احمق*\u{200F}
                خر، کثیف
                !خر در چمن
                [Names]
                admin
                [chat]
                http*
                """)
    }

    @Test(arguments: [
        "ASS", "you ass!", "a$$", "@ss", "4ss!!", "a.s.s", "a s s", "aaassss", "BigAss", "ass99",
        "x_ass_x", "aSs", "he11", "1d10ts", "id!ot", "ídïöt", "i\u{301}diot", "id\u{200B}iot",
        "ｉｄｉｏｔ", "𝐢𝐝𝐢𝐨𝐭", "ⓘⓓⓘⓞⓣ", "ɪᴅɪᴏᴛ", "l\u{43E}s\u{435}r", "lo-ser", "what a l o s e r",
        "bullcrappy", "scrap crap", "go,  away", "ok🖕🏽", "loser's",
        "احمق", "احـــمق", "اَحمَق", "أحمق", "ا ح م ق", "اح.مق", "اح\u{200C}مق", "احمق\u{200C}ها",
        "احممق", "كثيف", "\u{FEA7}\u{FEAE}", "خر۱۲", "خ۱ر", "ای خررر؟",
    ])
    func `a listed word is found in its disguises`(text: String) {
        #expect(filter.refuses(text, in: .chat) && filter.refuses(text, in: .names))
    }

    @Test(arguments: [" ", "\u{200C}", ""], [" ", "\u{200C}", ""])
    func `a space, a half-space and none are the same in a Persian entry`(
        listed: String, typed: String
    ) throws {
        let list = ["بی_ادب", "پدر_سگ_صفت", "بد_دهن*", "!خیلی_بی_ادب"].joined(separator: "\n")
        let filter = try WordFilter(list: list.replacing("_", with: listed))
        func refuses(_ text: String) -> Bool {
            filter.refuses(text.replacing("_", with: typed), in: .chat)
        }
        #expect(filter.count == 4)
        #expect(["ای بی_ادب!", "پدر_سگ_صفت", "پدر سگ_صفت", "تو بد_دهن هستی"].allSatisfy(refuses))
        #expect(!["بی_ادبیات", "خوبی ادب", "پدر_سگ", "خیلی_بی_ادب"].contains(where: refuses))
    }

    @Test func `the names in a shared text are checked, and its hashes are not`() {
        let refused = [#"{"seats":[{"name":"idiot"}]}"#, #"["\u0069diot"]"#, "idiot", #"["\u0069"#]
        #expect(refused.allSatisfy { filter.refuses(shared: $0) })
        let wide = try? WordFilter(list: "*ass*")
        #expect(wide?.refuses(shared: #"{"id":"0123456789a550123456789abcdef"}"#) == false)
        #expect(wide?.refuses(shared: #"{"id":"0123a55"}"#) == true)
    }

    @Test(arguments: [
        "ᵃˢˢ", "ᴵᴰᴵᴼᵀ", "ᵢdᵢₒₜ", "ℎℯℓℓ", "ⅰⅾⅰot", "ⅬOSER", "idioⓣ", "crªp", "cra㎰", "⒜⒮⒮", "🄐🄢🄢",
        "🅐🅢🅢", "🄰🅂🅂", "𝚨𝐒𝐒", "ａ＄＄", "¹d¹⁰t", "ass™", "lo①ser", "\u{FEA7}\u{1EE13}",
        "ا\u{FCAA}ق",
    ])
    func `a listed word is found in compatibility characters`(text: String) {
        #expect(filter.refuses(text, in: .chat))
    }

    /// The standard library has no NFKC, but it has the property of being changed by it.
    @Test func `no letter keeps a compatibility form`() {
        let kept = (0x80...0x1_FFFF as ClosedRange<UInt32>).compactMap { Unicode.Scalar($0) }.filter
        {
            let properties = $0.properties
            return properties.changesWhenNFKCCaseFolded && properties.isAlphabetic
                && !properties.changesWhenCaseFolded && (properties.age?.major ?? 0) <= 16
                && !properties.isIdeographic
                && LetterFolding.fold($0, spellsSymbols: true).unicodeScalars.elementsEqual([$0])
        }
        // NFKC spells these with a space: vowel marks that stand alone, and whole phrases.
        let spaced: [ClosedRange<UInt32>] = [
            0xFC5E...0xFC63, 0xFDFA...0xFDFB, 0xFE70...0xFE7E, 0x37A...0x37A,
        ]
        #expect(kept.filter { scalar in !spaced.contains { $0.contains(scalar.value) } } == [])
    }

    @Test(arguments: [
        "Hassan", "pass", "as", "AS 5S", "as soon", "c l a s s", "hello", "he'll", "he’ll", "455",
        "Michelle", "looser", "closer", "scrapbook", "music rap", "ago away", "👍", "", "!!!",
        "آخر", "خرید", "خرم", "می\u{200C}خرم", "احمد", "سرخ رو", "آواز خر در چمن",
    ])
    func `ordinary words pass`(text: String) {
        #expect(!filter.refuses(text, in: .chat))
    }

    @Test func `a heading limits the entries below it`() {
        #expect(filter.refuses("Admin", in: .names) && !filter.refuses("Admin", in: .chat))
        #expect(filter.refuses("https://x", in: .chat) && !filter.refuses("https://x", in: .names))
    }

    @Test(arguments: ["*", "**", "!", "a*b", "[name]", "---", "a$$"])
    func `a bad entry is refused with its line`(entry: String) {
        let error = #expect(throws: WordFilter.ListError.self) {
            try WordFilter(list: "fine\r\n\r\n\(entry)")
        }
        #expect(error?.line == 3)
    }

    @Test func `every valid entry refuses its own text, unless it is also an exception`() throws {
        var generator = SplitMix64(seed: TestSeed.value)
        let signs = Array("aabé1۲ .-*'خريـ🖕\u{200C}".unicodeScalars)
        for _ in 0..<1_000 {
            let scalars = (0..<Int.random(in: 1...8, using: &generator)).map { _ in
                signs.randomElement(using: &generator)!
            }
            let text = String(String.UnicodeScalarView(scalars))
            guard let filter = try? WordFilter(list: text), filter.count > 0 else { continue }
            #expect(filter.refuses("xx \(text) yy", in: .chat), "SEED=\(TestSeed.value)")
            #expect(try !WordFilter(list: "\(text)\n!\(text)").refuses(text, in: .chat))
        }
    }
}
