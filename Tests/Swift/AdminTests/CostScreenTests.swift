import Scaler
import Testing

@testable import hokmd

@Suite struct CostScreenTests {
    private func text(_ costs: String, _ comparison: String) throws -> String {
        CostScreen(
            costs: try CostsReport(json: Array(costs.utf8)),
            comparison: try PoliciesReport(json: Array(comparison.utf8)),
            style: TerminalStyle(hasColour: false)
        ).lines.joined(separator: "\n")
    }

    @Test func `amounts have their currency, and a suggestion its command`() throws {
        let costs = """
            {"source":"sc1","currency":"EUR","today":12.304,"forecast":20,"budget":null,"week":140,
             "days":[{"day":"2027-03-01","cost":19.5,"player_hours":2000.4,"matches_completed":900,
                      "matches_started":950,"matches_abandoned":50,"visitors":9,"returned_1d":1,"returned_7d":2}]}
            """
        let comparison = """
            {"computed_at":"2027-03-02T04:00:00Z","spent":140,"deviation":-0.012,"suggestion":"lean",
             "source":"sc1","step_seconds":900,"policies":[
              {"name":"calm","label":"","switchable":true,"in_force":true,"cost":138.3,"short_minutes":0,"wanted_now":9},
              {"name":"lean","label":"","switchable":true,"in_force":false,"cost":120,"short_minutes":0,"scalings":80}]}
            """
        let expected = """
            today     12.30 EUR so far, 20.00 EUR by midnight UTC
            7 days    140.00 EUR spent
            fixed     balancers and scalers are not included: set cost.fixedPerHour

            DAY              COST  PLAYER-HOURS  MATCHES
            2027-03-01  19.50 EUR          2000      900

            POLICY      7 DAYS  MINUTES SHORT  WAITED  SCALINGS  SERVERS NOW
            calm    138.30 EUR              0       -         -            9  in force
            lean    120.00 EUR              0       -        80            -

            Really spent: 140.00 EUR. The backtest differs from that by 1.2 %.
            Cheaper, and not short of seats more often: hokmd policy switch lean
            """
        #expect(try text(costs, comparison) == expected)
    }

    @Test func `an inexact backtest is named as the reason why no policy is suggested`() throws {
        let comparison = """
            {"computed_at":"2027-03-02T04:00:00Z","spent":140,"deviation":-0.08,
             "source":"sc1","step_seconds":900,"policies":[]}
            """
        let text = try text(#"{"source":"sc1","today":1,"days":[]}"#, comparison)
        #expect(
            text.hasSuffix("by 8.0 %.\nThe scaler suggests a policy only if that is at most 5 %."))
    }

    @Test func `a new cluster without prices is told what is missing`() throws {
        let text = try text(
            #"{"source":"sc1","today":null,"days":[]}"#,
            #"{"source":"sc1","begins_at":"2027-03-10T08:00:00Z","step_seconds":900,"policies":[]}"#
        )
        #expect(text.hasPrefix("The policy has no prices") && text.hasSuffix("on 2027-03-10."))
    }
}
